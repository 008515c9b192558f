package model

// This file is the rule of [Signing]. Its names follow those in p2p/headcheck*.go, p2p/withhold.go
// and node/core/datadir.

// Opened returns A's data directory as the network layer finds it when the node starts.
func (m *Signing) Opened(s SigningState) Disk {
	m.open(&s)
	return s.Disk
}

// open opens the data directory, and records any rollback that its files show.
func (m *Signing) open(s *SigningState) {
	s.setAside()

	d := &s.Disk
	size := s.Size(d.Head)
	if shrunk := d.fingerprinted > max(size, d.FormerSize); shrunk {
		m.recordRollback(s, d.fingerprinted)
	} else if d.copied {
		m.recordRollback(s, 0)
	}
	if d.FormerSize <= size {
		d.FormerSize = 0
	} else {
		d.Pause = PausedAsCopy // a short log implies a pause, even if an earlier one has ended
	}
	d.copied = false
	d.fingerprinted = max(size, d.FormerSize)
}

func (m *Signing) start(s *SigningState) {
	m.open(s)

	d := &s.Disk
	s.run = signingRun{
		stage:         stageWaiting,
		pause:         d.Pause,
		formerSize:    d.FormerSize,
		startedAsCopy: d.Pause == PausedAsCopy,
		startedEmpty:  d.Head == 0,
		withholding:   d.Pause == PausedAsCopy && m.Parties > 0 && m.Bug != NothingIsWithheld,
	}
	if m.Bug == PauseIsNotStored {
		d.Pause = NotPaused
	}
	if m.nobodyToAsk(s) {
		s.run.stage = stageReady
	}
	m.release(s, d.Cited)
	m.update(s, false)
}

// setAside removes the entries that the stored rival contradicts. The log is then short until the
// rival has arrived.
func (s *SigningState) setAside() {
	d := &s.Disk
	rival := d.Rival
	d.Rival = 0
	if rival == 0 || !s.contradicts(d.Head, rival) || !s.contains(d.Head, s.parent[rival]) || d.Cited >= s.Size(rival) {
		return
	}

	d.Head = s.parent[rival]
	d.Floor = 0
	d.FormerSize = max(d.FormerSize, s.Size(rival))
	d.fingerprinted = d.FormerSize
	d.Pause = PausedAsCopy
}

// giveUpFloor is "rebuild --accept-loss" for an entry that a peer has shown.
func (m *Signing) giveUpFloor(s *SigningState) {
	if m.Bug != FloorIsPermanent {
		s.Disk.Floor = 0
		s.Disk.Pause = PausedAsCopy
	}
}

// recordRollback pauses a node whose files show a rollback, unless it has nobody to wait for.
func (m *Signing) recordRollback(s *SigningState, formerSize uint8) {
	s.Disk.FormerSize = max(s.Disk.FormerSize, formerSize)
	if othersMayHoldLog := m.voters() != 0 || s.Disk.shared; othersMayHoldLog || formerSize > 0 {
		s.Disk.Pause = PausedAsCopy
	} else {
		s.causes.unnoticed = true
	}
}

func (m *Signing) nobodyToAsk(s *SigningState) bool {
	return m.voters() == 0 && s.run.pause == NotPaused
}

// isUnusedCopy reports whether the node started as a copy, and has not signed since.
func (s *SigningState) isUnusedCopy() bool { return s.run.startedAsCopy && !s.run.signed }

func (s *SigningState) isShort() bool { return s.Size(s.Disk.Head) < s.run.formerSize }

// wait starts a new round of voting.
func (s *SigningState) wait() {
	s.run.knows = 0
	s.run.stage = stageWaiting
}

func (s *SigningState) beginPause(cause Pause) {
	if s.run.pause == NotPaused {
		s.run.pause = cause
		if s.Disk.Pause != PausedAsCopy {
			s.Disk.Pause = cause
		}
	}
	s.run.none = 0
	s.wait()
}

// update follows every change. turnedUp means that an entry of A's log has come back.
func (m *Signing) update(s *SigningState, turnedUp bool) {
	m.followOwnLog(s, turnedUp)
	m.followWithheld(s)
}

func (m *Signing) followOwnLog(s *SigningState, turnedUp bool) {
	r := &s.run
	if s.Size(s.Disk.Head) >= s.Size(s.Disk.Floor) {
		s.Disk.Floor = 0
	}
	missing := s.Disk.Floor != 0
	if (turnedUp || missing) && s.causes.unnoticed {
		s.causes.proven = true
	}

	usedKey := r.startedEmpty && !s.isUnusedCopy() && m.voters() != 0
	provesRollback := r.pause == NotPaused && m.Parties > 0 && m.Bug != ProofDoesNotPause
	switch {
	case !turnedUp && !missing, r.stage == stageStopped:
	case r.signed:
		r.stage = stageStopped
	case usedKey, r.stage == stageReady && s.isUnusedCopy(), provesRollback:
		r.startedAsCopy = true
		s.beginPause(PausedAsCopy)
	case r.stage == stageReady:
		s.wait()
	}

	switch {
	case r.stage == stageWaiting && missing:
		s.wait()
		r.stage = stageBehind
	case r.stage == stageBehind && !missing:
		s.wait()
	}
}

// followWithheld decides on the withheld entries once all parties have answered.
func (m *Signing) followWithheld(s *SigningState) {
	r := &s.run
	if !r.withholding || r.twinReported || m.awaited(s) != 0 {
		return
	}

	switch {
	case r.rival != 0:
		s.Disk.Rival = r.rival
	case s.isShort(), r.stage == stageBehind:
		m.stopWithholding(s)
	}
}

// release serves the first entries of the log from now on, because another party has them.
func (m *Signing) release(s *SigningState, size uint8) {
	r := &s.run
	if !r.withholding {
		return
	}

	r.released = max(r.released, size)
	if r.rival != 0 && s.Size(r.rival) <= r.released {
		s.fork = m.causeOfFork(s)
	}
}

func (m *Signing) stopWithholding(s *SigningState) {
	s.run.withholding = false
	s.run.released = 0
	s.causes.overlooked = m.holdersOfMore(s)
}

// awaited returns the parties whose answers are missing or have lapsed.
func (m *Signing) awaited(s *SigningState) Set {
	r := &s.run
	return m.otherParties() &^ ((r.knows | r.none) &^ r.lapsed)
}

// enough reports whether the votes suffice.
func (m *Signing) enough(s *SigningState) bool {
	r := &s.run
	answered := r.knows | r.none
	allPartiesAnswered := m.Parties > 0 && answered.Contains(m.otherParties())
	switch {
	case m.nobodyToAsk(s), allPartiesAnswered && m.Bug != ObserversAreAwaited:
		return true
	case s.Disk.Head == 0:
		return answered != 0
	}
	return r.knows != 0 || answered.Len() > m.voters().Len()/2
}

// decided reports whether a waiting node has all the votes that it needs.
func (m *Signing) decided(s *SigningState) bool {
	r := &s.run
	needsOperator := r.pause == PausedAsCopy && m.Parties == 0
	if r.stage != stageWaiting || r.twinReported || needsOperator || s.isShort() || r.rival != 0 {
		return false
	}

	awaitsParties := r.pause != NotPaused && m.awaited(s) != 0 && m.Bug != OneVoteEndsPause
	return m.enough(s) && !awaitsParties
}

// SuggestsLoss reports whether the node advises its operator to give up the entries that a peer has
// shown.
func (m *Signing) SuggestsLoss(s *SigningState) bool {
	if s.run.stage != stageBehind || s.run.rival != 0 {
		return false
	}
	if m.Parties > 0 {
		return m.awaited(s) == 0
	}
	return m.voters() != 0 && (s.run.knows | s.run.none).Contains(m.voters())
}

func (m *Signing) becomeReady(s *SigningState) {
	if s.run.pause != NotPaused {
		s.causes.unnoticed = false
		s.causes.proven = false
		m.stopWithholding(s)
	}
	s.run.stage = stageReady
	s.run.pause = NotPaused
	s.Disk.Pause = NotPaused
}

// needsAnswer reports whether the node would ask a peer for its head of the log.
func (m *Signing) needsAnswer(s *SigningState, peer int) bool {
	r := &s.run
	if r.stage == stageStopped || (r.stage == stageReady && r.signed && !r.startedAsCopy) {
		return false
	}
	return !(r.knows | r.none).Has(peer) || (r.pause != NotPaused && r.lapsed.Has(peer))
}

// hasNews reports whether a peer has a rollback to report.
func (s *SigningState) hasNews(peer int) bool { return (s.rolledBack &^ s.run.reported).Has(peer) }

// compare is the start of every exchange with a peer, in which the peer reports any rollback.
func (m *Signing) compare(s *SigningState, peer int) {
	r := &s.run
	s.Disk.shared = true
	if !s.hasNews(peer) {
		return
	}

	r.reported |= one(peer)
	if m.Bug != AnswersNeverLapse {
		r.lapsed = m.otherParties()
		r.late.lapsed = r.late.from != 0 && m.Bug != LateAnswersCount
	}
}

// hear handles a peer's answer that its copy of the log ends with head.
func (m *Signing) hear(s *SigningState, peer int, head Head, lapsed bool) {
	shared := head
	switch {
	case s.extends(head, s.Disk.Head):
		if s.Size(head) > s.Size(s.Disk.Floor) {
			s.Disk.Floor = head
		}
		m.update(s, false)
		return
	case s.contradicts(head, s.Served()):
		s.fork = m.causeOfFork(s)
		return
	case s.contradicts(head, s.Disk.Head):
		rival := s.firstLacking(head, s.Disk.Head)
		shared = s.parent[rival]
		if s.run.rival == 0 || s.Size(rival) < s.Size(s.run.rival) {
			s.run.rival = rival
		}
	}

	if peer < m.Parties {
		m.release(s, s.Size(shared))
	}
	m.vote(s, peer, head)
	if !lapsed {
		s.run.lapsed &^= one(peer)
	}
	m.update(s, false)
}

func (m *Signing) vote(s *SigningState, peer int, head Head) {
	r := &s.run
	switch {
	case !m.voters().Has(peer):
	case head == 0 && !r.knows.Has(peer):
		r.none |= one(peer)
	case !r.none.Has(peer):
		r.knows |= one(peer)
	}
}

// ask compares ledgers with a peer, and gets its answer if that is needed.
func (m *Signing) ask(s *SigningState, peer int) {
	m.compare(s, peer)
	if m.needsAnswer(s, peer) {
		m.hear(s, peer, s.Held[peer], false)
	}
}

// fetch gets the next entry of A's log back from a peer.
func (m *Signing) fetch(s *SigningState, peer int) {
	m.compare(s, peer)
	s.Disk.Head = s.firstLacking(s.Held[peer], s.Disk.Head)
	m.update(s, true)
}

// serve gives a peer the next entry of A's log. A request for the first entry counts as a vote.
func (m *Signing) serve(s *SigningState, peer int) {
	m.compare(s, peer)
	if s.Held[peer] == 0 {
		m.vote(s, peer, 0)
	}
	s.Held[peer] = s.firstLacking(s.Served(), s.Held[peer])
	m.update(s, false)
}

// cite stores a party's entry that cites the party's head of A's log.
func (m *Signing) cite(s *SigningState, party int) {
	m.compare(s, party)
	s.Disk.Cited = s.Size(s.Held[party])
	m.release(s, s.Disk.Cited)
	m.update(s, false)
}

// toggleTwin begins or ends the reports of a twin.
func (m *Signing) toggleTwin(s *SigningState) {
	s.run.twinReported = !s.run.twinReported
	if s.isUnusedCopy() {
		s.beginPause(PausedAsCopy)
	} else {
		s.beginPause(PausedAsTwin)
	}
}
