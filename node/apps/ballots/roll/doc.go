// Package roll parses voter lists saved from spreadsheets.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with read.go, which reads a whole file.
//
// [Read] accepts a workbook (XLSX or ODS) or a CSV file. CSV may be UTF-8 or UTF-16, with or
// without a byte order mark, or a legacy encoding, which is detected by trying to recognise the
// headings. It may use semicolons, commas or tabs, any line ending, and line breaks in quoted
// cells. words.txt lists the known headings in many languages, and the caller can add others.
//
// Every row is validated before any is returned. Each error or doubt is a [Finding] with a line, a
// column, a message and a hint. If there is any error, no rows are returned, so a partial roll is
// never written. Some findings need the user's confirmation before their rows are imported.
//
// Errors never quote the file, and findings quote it only in fields that [Finding.Unquoted]
// removes, so that logs do not reveal who is on the roll. Columns are identified by their
// spreadsheet letters.
//
// # Dates
//
// 1980-02-29 and 29.2.1980 are unambiguous, but 3/4/1980 is not. If other dates in the file show
// the order (29/2/1980), it applies to all of them and a finding says so. Otherwise the caller must
// set [Options.Dates].
package roll
