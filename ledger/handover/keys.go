package handover

import "pyvnode/ledger"

// KeyAfter returns a party's key after a series of changes, oldest first. The terms of an uncertified
// change are nil and replace no key, because nothing proves who holds a new one.
func KeyAfter(key ledger.Origin, changes []*Terms) ledger.Origin {
	for _, t := range changes {
		if t != nil {
			key = t.KeyOf(key)
		}
	}
	return key
}
