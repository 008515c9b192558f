//go:build unix

package simulation

// joinLate has an auditor try to join while the office is stopped. The auditor's node must then end up
// in the office's network, and not in one of its own.
func (w *world) joinLate([]string) {
	w.auditor = w.outsider()
	w.admitAuditor()
	w.auditor.stop()
	office := w.office.status()

	w.office.stop()
	_, err := w.auditor.try("network", "join", "--from", w.office.listen+"/p2p/"+office.ID, "--network", office.Network)
	require(err != nil, "the auditor has joined through a stopped node")

	w.start(w.office)
	w.auditor.startNode()
	w.eventually("the auditor is in the office's network", func() {
		network := w.auditor.status().Network
		require(network == office.Network, "the auditor is in the network %s", network)
	})

	w.auditor.stop()
	w.briefAuditor()
}
