package model

// The rule does not keep these claims. The threat model and docs/reference/recovery.md list them.
const (
	NoForkUnnoticed Claim = "no fork after an unnoticed rollback"
	NoForkObserver  Claim = "no fork against an offline observer"
	NoForkRevived   Claim = "no fork from another party's backup"
	NoForkCited     Claim = "no fork from a backup with cited entries"
	NoForkSoleParty Claim = "no fork from a sole party's backup"
	NoWaitShort     Claim = "no wait for the entries of a short log"
	NoWaitShown     Claim = "no wait for entries that a peer has shown"
)

// The rule keeps these claims.
const (
	NoForkProven        Claim = "no fork after the node got its own entries back"
	NoForkStale         Claim = "no fork against a party whose answer was out of date"
	NoForkSecondRestore Claim = "no fork from the node's own backup, or from any other cause"
	NoEndlessWait       Claim = "no other wait once all parties are online"
	PauseIsStored       Claim = "the pauses in memory and on disk are the same"
	ReadyIsComplete     Claim = "a node that may sign is not paused, and lacks no entry that it knows of"
)

// forkCauses is history that the node cannot know. It only serves to name the cause of a fork.
type forkCauses struct {
	unnoticed  bool // A's last rollback left no sign in its files
	proven     bool // since then, A has seen newer entries of its own
	revived    bool // another party's restore has brought back an entry that the party lacked
	overlooked Set  // the peers that had entries which A lacked when it stopped withholding or pausing
}

// holdersOfMore returns the peers that have an entry which A lacks.
func (m *Signing) holdersOfMore(s *SigningState) (peers Set) {
	for peer := range m.Peers() {
		if !s.contains(s.Disk.Head, s.Held[peer]) {
			peers |= one(peer)
		}
	}
	return peers
}

// detectFork sets s.fork if two nodes would show each other contradicting entries.
func (m *Signing) detectFork(s *SigningState) {
	if s.Forked() {
		return
	}

	for peer, held := range s.Held[:m.Peers()] {
		forked := s.Running() && s.contradicts(held, s.Served())
		for _, other := range s.Held[:peer] {
			forked = forked || s.contradicts(held, other)
		}
		if forked {
			s.fork = m.causeOfFork(s)
		}
	}
}

func (m *Signing) causeOfFork(s *SigningState) Claim {
	switch c := s.causes; {
	case c.revived:
		return NoForkRevived
	case c.proven && m.Parties > 0 && s.run.signed:
		return NoForkProven
	case c.unnoticed:
		return NoForkUnnoticed
	case c.overlooked.Has(m.Parties):
		return NoForkObserver
	case c.overlooked != 0:
		return NoForkStale
	case m.Parties == 0:
		return NoForkSoleParty
	case s.run.withholding && s.Disk.Cited > 0 && s.run.released == s.Disk.Cited:
		return NoForkCited
	}
	return NoForkSecondRestore
}

// Broken implements [System].
func (m *Signing) Broken(s SigningState) []Claim {
	if s.Forked() {
		return []Claim{s.fork}
	}

	complete := s.run.pause == NotPaused && !s.isShort() && s.Disk.Floor == 0
	broken := failing(
		check{PauseIsStored, !s.Running() || s.run.pause == s.Disk.Pause},
		check{ReadyIsComplete, !s.MaySign() || complete},
	)
	if m.Parties == 0 || s.MaySign() { // a sole party's pause ends only by its operator's word
		return broken
	}
	return append(broken, m.remainingWaits(s)...)
}

// remainingWaits returns the reasons why A cannot sign although all parties are online.
func (m *Signing) remainingWaits(s SigningState) []Claim {
	m.heal(&s)
	switch {
	case s.MaySign(), s.Forked():
		return nil
	case s.isShort():
		return []Claim{NoWaitShort}
	case !m.SuggestsLoss(&s):
		return []Claim{NoEndlessWait}
	}

	s.stop()
	m.giveUpFloor(&s)
	m.heal(&s)
	if !s.MaySign() {
		return []Claim{NoEndlessWait}
	}
	return []Claim{NoWaitShown}
}

// heal brings all parties online, but not the observer, and lets every message arrive.
func (m *Signing) heal(s *SigningState) {
	for !s.Forked() {
		before := *s
		if !s.Running() || s.Disk.Rival != 0 {
			m.start(s)
		}
		if s.run.twinReported && s.run.stage != stageBehind {
			m.toggleTwin(s)
		}
		for peer := range s.run.late.from.All() {
			m.receiveLateAnswer(s, peer)
		}
		for party := range m.Parties {
			m.syncFully(s, party)
		}
		if m.decided(s) {
			m.becomeReady(s)
		}

		m.detectFork(s)
		if *s == before {
			return
		}
	}
}

func (m *Signing) syncFully(s *SigningState, peer int) {
	m.ask(s, peer)
	for s.extends(s.Held[peer], s.Disk.Head) {
		m.fetch(s, peer)
	}
	for s.extends(s.Served(), s.Held[peer]) {
		m.serve(s, peer)
	}
}
