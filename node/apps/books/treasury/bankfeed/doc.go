// Package bankfeed decides which rows of a bank statement repeat those of earlier ones.
//
// This package is internal to pyvnode, and can change with every release.
//
// An account's feed has one [Line] for each movement at the bank. An [Import] is a file, and each of its
// rows lists one line. [Align] pairs the rows of a new file with the feed's lines, from their dates,
// amounts, IDs and words, and from the files' balances.
//
// It works on values only, and touches no store or file. The caller stores the imports, so the JSON and
// text forms of [Source], [Header], [Row], [ProviderID] and [Doubt] must not change.
package bankfeed
