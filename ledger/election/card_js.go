package election

import "errors"

// checkNodeAddress always fails, because the recount page is built without libp2p. A count reads no
// voting cards.
func checkNodeAddress(string) error { return errors.ErrUnsupported }
