// Package trustee lets a node do what its party owes a secret ballot as one of its trustees: make the
// ballot's key together with the others, and open the count. Package ledger/sealed/ceremony has the rules.
//
// This package is internal to pyvnode, and can change with every release.
//
// The trustee's officer accepts once. That makes a [Secret], from which all follows that the trustee says.
// The node then goes on by itself ([Run]): it deals, says that it is ready or complains, names the sum of the
// votes once the close is confirmed, and gives its share of that sum once enough trustees have named it.
// [Next] decides what comes next. It asks the ledger alone, so it does not matter where a node stopped, and
// nothing is said twice.
//
// # One sum, ever
//
// Two sums that differ by one vote show that vote. So a trustee gives a share of one sum only. The secret's
// file says which one, durably, before the share is made; and what the trustee's log says counts as well,
// because the file may come from an older copy.
//
// # Files
//
//	secrets.go   what a trustee keeps of each ballot
//	next.go      what it says next
//	exposure.go  when the totals could reveal votes, so that its officer decides
//	run.go       saying it
package trustee
