// Package cachegrind lets a program tell valgrind's tool of that name what to count. It needs
// valgrind 3.22 or newer. Anywhere but on linux/amd64, its functions do nothing.
package cachegrind
