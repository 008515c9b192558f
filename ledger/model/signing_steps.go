package model

import (
	"strconv"
	"strings"
)

// SigningEvent is the kind of a [SigningStep].
type SigningEvent uint8

// The events of [Signing]. signingEvents describes each.
const (
	NodeStarts SigningEvent = iota
	NodeStops
	NodeCrashes
	NodeSettles
	NodeWrites
	CommandWrites
	TwinReportsChange
	FloorIsGivenUp

	PeerAnswers
	LateAnswerLeaves
	LateAnswerArrives
	NodeFetches
	NodeServes
	PartyCites
	PeersSync
	PartyBacksUp
	PartyIsRestored
	PartyLosesLog

	ImageIsTaken
	ImageIsRestored
	CopyIsPutBack
	SnapshotIsPutBack
	SnapshotIsMarked
	LedgerIsPutBack
	KeyIsReused
	LedgerIsRebuilt
)

// signingEvents has the text of each event. PEER, OTHER and # stand for the fields of the step.
var signingEvents = [...]string{
	NodeStarts:        "A starts",
	NodeStops:         "A stops",
	NodeCrashes:       "A crashes",
	NodeSettles:       "A becomes ready",
	NodeWrites:        "A writes",
	CommandWrites:     "a command writes while A is stopped",
	TwinReportsChange: "reports of a twin begin or expire",
	FloorIsGivenUp:    "A gives up the entry that was shown",
	PeerAnswers:       "PEER answers",
	LateAnswerLeaves:  "PEER sends a late answer",
	LateAnswerArrives: "PEER's late answer arrives",
	NodeFetches:       "PEER→A",
	NodeServes:        "A→PEER",
	PartyCites:        "PEER cites A",
	PeersSync:         "PEER→OTHER",
	PartyBacksUp:      "back up PEER",
	PartyIsRestored:   "restore PEER",
	PartyLosesLog:     "restore PEER to before A's log",
	ImageIsTaken:      "take image #",
	ImageIsRestored:   "restore image #",
	CopyIsPutBack:     "put back a copy of image #",
	SnapshotIsPutBack: "roll back to image #",
	SnapshotIsMarked:  "roll back to image #, and mark it as copied",
	LedgerIsPutBack:   "put back only the ledger of image #",
	KeyIsReused:       "put the key into a new directory",
	LedgerIsRebuilt:   "rebuild, losing the entries from # on",
}

// SigningStep is a step of [Signing].
type SigningStep struct {
	Event       SigningEvent
	Peer, Other uint8
	Index       uint8 // of an image or an entry
}

func (s SigningStep) String() string {
	const names = "BCDE"
	return strings.NewReplacer(
		"PEER", string(names[s.Peer]),
		"OTHER", string(names[s.Other]),
		"#", strconv.Itoa(int(s.Index)+1),
	).Replace(signingEvents[s.Event])
}

// offerStep offers the search a step, whose effect is change.
type offerStep func(step SigningStep, change func(*SigningState))

// Start implements [System].
func (m *Signing) Start() SigningState { return SigningState{} }

// Next implements [System].
func (m *Signing) Next(s SigningState, yield func(SigningStep, SigningState)) {
	if s.Forked() {
		return
	}

	next := new(SigningState)
	offer := func(step SigningStep, change func(*SigningState)) {
		*next = s
		change(next)
		if next.causes.unnoticed && !m.Careless {
			return
		}
		m.detectFork(next)
		m.forgetIrrelevant(next)
		yield(step, *next)
	}

	if s.Running() {
		m.offerNodeSteps(&s, offer)
		for peer := range m.Peers() {
			m.offerExchanges(&s, peer, offer)
		}
	} else {
		m.offerCommands(&s, offer)
	}
	m.offerPeerSyncs(&s, offer)

	if int(s.accidents) < m.Accidents {
		m.offerPartyAccidents(&s, offer)
		m.offerOwnAccidents(&s, offer)
	}
}

// offerCommands offers the steps of a stopped node.
func (m *Signing) offerCommands(s *SigningState, offer offerStep) {
	offer(SigningStep{Event: NodeStarts}, m.start)

	if s.Disk.Floor != 0 {
		offer(SigningStep{Event: FloorIsGivenUp}, m.giveUpFloor)
	}

	if m.Parties == 0 && int(s.written) < m.Writes { // a sole party's commands sign without asking
		offer(SigningStep{Event: CommandWrites}, func(s *SigningState) {
			m.start(s)
			if s.run.pause == NotPaused && s.Disk.Floor == 0 {
				s.sign()
				m.detectFork(s)
			}
			s.stop()
		})
	}
}

// offerNodeSteps offers the steps of a running node that involve no peer.
func (m *Signing) offerNodeSteps(s *SigningState, offer offerStep) {
	offer(SigningStep{Event: NodeStops}, (*SigningState).stop)
	offer(SigningStep{Event: NodeCrashes}, func(s *SigningState) { s.run = signingRun{} })

	if m.decided(s) {
		offer(SigningStep{Event: NodeSettles}, m.becomeReady)
	}
	if s.MaySign() && int(s.written) < m.Writes {
		offer(SigningStep{Event: NodeWrites}, (*SigningState).sign)
	}
	if m.Twins && (s.run.stage == stageReady || s.run.stage == stageWaiting) {
		offer(SigningStep{Event: TwinReportsChange}, m.toggleTwin)
	}
}

func (s *SigningState) stop() {
	s.Disk.fingerprinted = max(s.Size(s.Disk.Head), s.run.formerSize)
	s.run = signingRun{}
}

func (s *SigningState) sign() {
	s.written++
	s.parent[s.written] = s.Disk.Head
	s.Disk.Head = s.written
	s.run.signed = true
}

// offerExchanges offers the steps between a running node and one peer.
func (m *Signing) offerExchanges(s *SigningState, peer int, offer offerStep) {
	exchange := func(event SigningEvent, change func(*SigningState, int)) {
		offer(SigningStep{Event: event, Peer: uint8(peer)}, func(s *SigningState) { change(s, peer) })
	}

	switch late := s.run.late; {
	case late.from.Has(peer):
		exchange(LateAnswerArrives, m.receiveLateAnswer)
	case m.needsAnswer(s, peer):
		exchange(PeerAnswers, m.ask)
		if m.LateAnswers && late.from == 0 {
			exchange(LateAnswerLeaves, m.sendLateAnswer)
		}
	case s.hasNews(peer):
		exchange(PeerAnswers, m.ask)
	}

	held := s.Held[peer]
	if s.extends(held, s.Disk.Head) {
		exchange(NodeFetches, m.fetch)
	}
	if s.extends(s.Served(), held) {
		exchange(NodeServes, m.serve)
	}
	if m.Citations && peer < m.Parties && s.contains(s.Disk.Head, held) && s.Size(held) > s.Disk.Cited {
		exchange(PartyCites, m.cite)
	}
}

func (m *Signing) sendLateAnswer(s *SigningState, peer int) {
	m.compare(s, peer)
	s.run.late = lateAnswer{from: one(peer), head: s.Held[peer]}
}

func (m *Signing) receiveLateAnswer(s *SigningState, peer int) {
	late := s.run.late
	s.run.late = lateAnswer{}
	m.hear(s, peer, late.head, late.lapsed)
}

// offerPeerSyncs offers each entry that one peer can pass to another.
func (m *Signing) offerPeerSyncs(s *SigningState, offer offerStep) {
	for from := range m.Peers() {
		for to := range m.Peers() {
			if !s.extends(s.Held[from], s.Held[to]) {
				continue
			}
			offer(SigningStep{Event: PeersSync, Peer: uint8(from), Other: uint8(to)}, func(s *SigningState) {
				s.Held[to] = s.firstLacking(s.Held[from], s.Held[to])
			})
		}
	}
}

// offerPartyAccidents offers the backups and restores of the other parties.
func (m *Signing) offerPartyAccidents(s *SigningState, offer offerStep) {
	for party := range m.Parties {
		restore := func(event SigningEvent, to Head) {
			offer(SigningStep{Event: event, Peer: uint8(party)}, func(s *SigningState) { s.restoreParty(party, to) })
		}

		held := s.Held[party]
		if held != 0 {
			restore(PartyLosesLog, 0)
		}
		if s.imageOf.Has(party) && s.peerImage != held {
			restore(PartyIsRestored, s.peerImage)
		}
		if s.imageOf == 0 && held != 0 {
			offer(SigningStep{Event: PartyBacksUp, Peer: uint8(party)}, func(s *SigningState) {
				s.imageOf = one(party)
				s.peerImage = held
			})
		}
	}
}

func (s *SigningState) restoreParty(party int, to Head) {
	if !s.contains(s.Held[party], to) {
		s.causes.revived = true
	}
	s.Held[party] = to
	s.rolledBack |= one(party)
	s.run.reported &^= one(party)
	s.accidents++
}

// offerOwnAccidents offers A's backups and, while its node is stopped, all ways to roll it back.
func (m *Signing) offerOwnAccidents(s *SigningState, offer offerStep) {
	if isNew := s.imageCount == 0 || s.images[0] != s.Disk; isNew && int(s.imageCount) < m.Images {
		offer(SigningStep{Event: ImageIsTaken, Index: s.imageCount}, func(s *SigningState) {
			s.images[s.imageCount] = s.Disk
			s.imageCount++
		})
	}
	if s.Running() {
		return
	}

	rollBack := func(event SigningEvent, index uint8) {
		step := SigningStep{Event: event, Index: index}
		offer(step, func(s *SigningState) { m.rollBack(s, step) })
	}
	for image := range s.imageCount {
		for event := ImageIsRestored; event <= LedgerIsPutBack; event++ {
			rollBack(event, image)
		}
	}
	rollBack(KeyIsReused, 0)
	for kept := range s.Size(s.Disk.Head) {
		rollBack(LedgerIsRebuilt, kept)
	}
}

// rollBack replaces A's data directory.
func (m *Signing) rollBack(s *SigningState, step SigningStep) {
	wasUnnoticed := s.causes.unnoticed
	s.causes = forkCauses{revived: s.causes.revived}
	s.accidents++

	d := &s.Disk
	switch step.Event {
	case ImageIsRestored:
		image := s.images[step.Index]
		*d = Disk{Head: image.Head, Cited: image.Cited, FormerSize: image.FormerSize, Pause: PausedAsCopy}
	case CopyIsPutBack:
		*d = s.images[step.Index]
		d.copied = true
	case SnapshotIsPutBack:
		*d = s.images[step.Index]
		s.causes.unnoticed = true
	case SnapshotIsMarked:
		*d = s.images[step.Index]
		d.Pause = PausedAsCopy
	case LedgerIsPutBack:
		image := s.images[step.Index]
		d.Head = image.Head
		d.Floor = image.Floor
		d.Cited = image.Cited
		s.causes.unnoticed = wasUnnoticed || d.fingerprinted <= s.Size(d.Head)
	case KeyIsReused:
		*d = Disk{}
		s.causes.unnoticed = true
	case LedgerIsRebuilt:
		m.rebuild(s, step.Index)
	}
}

// rebuild replaces a damaged ledger by one with only the first entries of the log.
func (m *Signing) rebuild(s *SigningState, kept uint8) {
	d := &s.Disk
	d.Head = s.prefix(d.Head, kept)
	d.Floor = 0
	d.Cited = min(d.Cited, kept)
	if d.fingerprinted > kept {
		m.recordRollback(s, d.fingerprinted)
	} else {
		m.recordRollback(s, 0)
	}
}

// forgetIrrelevant clears the fields that can no longer matter, so that there are fewer states.
func (m *Signing) forgetIrrelevant(s *SigningState) {
	if s.Forked() {
		*s = SigningState{fork: s.fork}
		return
	}

	if m.voters() != 0 {
		s.Disk.shared = false
	}
	if int(s.accidents) == m.Accidents {
		s.images = [maxSigningImages]Disk{}
		s.imageCount = 0
		s.imageOf = 0
		s.peerImage = 0
	}
	if r := &s.run; r.stage == stageReady && r.signed {
		r.knows = 0
		r.none = 0
		r.startedEmpty = false
		r.startedAsCopy = false
	}
}
