// Package locale has the languages of voters and donors: their texts, and how each writes dates and
// numbers.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Read] reads catalogues: files texts/NAME.LANGUAGE.json, in which keys begin with NAME. Forms of plurals, and
// how dates and numbers look, come from the Unicode CLDR by libraries. Digits are always 0 to 9, as in IDs and files.
//
//	locale.go  the languages
//	format.go  dates and numbers
//	texts.go   texts, with values in them
package locale
