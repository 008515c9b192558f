package problem

import (
	"fmt"
)

// Plural returns n followed by the singular or plural noun.
func Plural[N int | uint64](n N, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// PluralWord returns the singular or plural noun for n.
func PluralWord[N int | uint64](n N, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}
