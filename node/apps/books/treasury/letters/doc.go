// Package letters composes the letters to donors: the acknowledgement of a gift, and the statement of
// a period's gifts.
//
// This package is internal to pyvnode, and can change with every release.
//
// A [Composer] only reads the ledger and the vault. The one write is [SaveStationery], which replaces a
// note in the vault. The package never writes to the ledger, touches no file, and sends no mail.
package letters
