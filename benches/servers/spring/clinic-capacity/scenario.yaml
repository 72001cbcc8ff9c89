system: clinic
duration: 25
rate: 43
figures: [goodput, book.goodput]
