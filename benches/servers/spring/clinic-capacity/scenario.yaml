system: clinic
duration: 25
rate: 48
figures: [goodput, book.goodput]
