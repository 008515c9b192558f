// Package trustee performs a node's duties as a trustee of a secret ballot: distributed key
// generation (DKG) and threshold decryption of the tally. The rules are in package
// ledger/sealed/ceremony.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with next.go, which chooses the trustee's next message.
//
// The trustee's officer accepts once. That creates a [Secret], from which all the trustee's
// messages are derived. The node then continues automatically ([Run]): it deals, declares itself
// ready or complains, names the encrypted sum once the close is confirmed, and publishes its
// partial decryption once enough trustees have named that sum. [Next] chooses the next step from
// the ledger alone, so a node can stop at any point and never repeats a message.
//
// # Only one sum is decrypted
//
// Two sums that differ by one vote reveal that vote, so a trustee partially decrypts only one sum.
// The sum is recorded durably in the secret's file before the partial decryption is computed. The
// trustee's log is checked too, because the file may have been restored from an older copy.
//
// A node also publishes a proved share of a sum that is already decrypted, unless its log has one. That
// proves, or contradicts, the totals of ballots with older rules.
//
// A node destroys its secret as soon as the close and the proved decryption are confirmed, or at the next
// start if it stopped in between. Until then, its backups have a copy.
package trustee
