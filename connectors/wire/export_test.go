package wire

// RetailFormats are the formats of the tests' decoders, because what this package promises must hold with
// all of them. They import this package, so only TestMain, outside it, can name them.
var RetailFormats []Format
