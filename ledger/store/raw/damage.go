package raw

import "fmt"

// DamageError reports corrupt data in the store, which then refuses to open. A full audit shows the
// extent of the damage, and the entries can be recovered from other nodes.
type DamageError struct {
	Key    string
	Detail string
}

func (e *DamageError) Error() string {
	return fmt.Sprintf("the ledger is damaged at %s: %s", e.Key, e.Detail)
}
