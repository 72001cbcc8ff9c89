system: shop
duration: 25
rate: 48
figures: [place.goodput, goodput]
