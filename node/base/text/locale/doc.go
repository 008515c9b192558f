// Package locale localises pages and letters for voters and donors: translated messages, dates and
// numbers.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Read] loads message catalogues from files named texts/NAME.LANGUAGE.json, whose keys start with
// NAME. Plural rules and date and number formats come from the Unicode CLDR, through libraries.
// Digits are always 0 to 9, as in IDs and files.
package locale
