// Package roll reads lists of voters as spreadsheets save them.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Read] takes a workbook (XLSX or ODS) or a whole CSV file: with or without a byte order mark, in UTF-8, UTF-16 or
// the encoding in which its headings are words that are known, with semicolons, commas or tabs, with line breaks in quotes and whatever ends of lines.
// Headings are known in many languages, by words.txt, and others can be given. Every row is checked
// before any is returned. What is wrong or doubtful is a [Finding]: line, column, what is wrong, and
// what to do. If anything is wrong there are no rows, so that nobody writes half a roll. Some findings
// ask: their rows are taken only after a yes of whoever enters the list.
//
// Errors never quote the file, and findings only where [Finding.Unquoted] can take it away: who finds
// them in a log must not learn from them who is on the roll. A column is named by its letter, as
// spreadsheets do.
//
// # Dates
//
// 1980-02-29 and 29.2.1980 say which number is the day. 3/4/1980 does not: if other dates of the
// file do (29/2/1980), they decide for all, and that is a finding to look at; otherwise whoever reads
// the file has to say so ([Options.Dates]).
//
// # Files
//
//	read.go      the whole file
//	row.go       one row, and rows that are the same
//	headings.go  which column is what
//	lexicon.go   the words for it, and for what stands in cells, in all languages: words.txt
//	proxies.go   who votes for whom
//	people.go    rows that are nobody, or somebody twice, or two people
//	standing.go  members who may have lost their vote
//	published.go what would stand in the ledger
//	findings.go  what is wrong or doubtful
//	original.go  the voters of the original server's programs
package roll
