package core

// Behind reports whether the node is fetching entries that a peer has. A report from a peer that has
// left, or that fails to deliver, does not count: otherwise any peer could keep the node behind forever.
func (h *Host) Behind() bool {
	o := h.net.Overview()
	if o.Stalled || o.FetchError != "" {
		return false
	}
	return o.Syncing != nil || o.Missing > 0
}
