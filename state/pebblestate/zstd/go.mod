module github.com/DataDog/zstd

// Tests also build earlier releases with this module, so it must not require more than they do.
go 1.26.0

require github.com/klauspost/compress v1.20.5
