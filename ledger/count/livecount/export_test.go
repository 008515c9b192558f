package livecount

// SaveAs saves the count as the given generation, as a running node does now and then.
func SaveAs(l *Ledger, generation int) {
	l.running.Store(true)
	defer l.running.Store(false)

	l.saves = saveState{generation: generation}
	l.flush()
}
