package model

// Start implements [System].
func (m *Handover) Start() HandoverState {
	s := HandoverState{named: nobody}
	if !m.Rivals {
		s.proposed = one(0)
		for i := range m.Signers {
			s.signers[i].approved = one(0)
		}
	}
	return s
}

// Next implements [System].
func (m *Handover) Next(s HandoverState, yield func(HandoverStep, HandoverState)) {
	for i := range m.Signers {
		if s.signers[i].lost {
			continue
		}

		t := turn{Handover: m, state: s, signer: i, yield: yield}
		switch {
		case !t.mayWrite():
		case m.Rivals:
			t.decide()
		default:
			t.witness()
		}
		t.complete()
		if t.honest() {
			t.takeOver()
			t.fail()
		}
	}
}

// turn yields the steps that one signer can take in one state.
type turn struct {
	*Handover
	state  HandoverState
	signer int
	// calm means that every signer knows every record, the Byzantine one is silent, and the
	// administrators do whatever their nodes allow.
	calm  bool
	yield func(HandoverStep, HandoverState)
}

func (t *turn) own() *signer { return &t.state.signers[t.signer] }

func (t *turn) honest() bool { return !t.Byzantine.Has(t.signer) }

func (t *turn) take(step HandoverStep, next HandoverState) {
	step.Signer = t.signer
	t.yield(step, next)
}

// mayWrite applies R3: an honest signer that knows of a seal writes no ordinary entries.
func (t *turn) mayWrite() bool {
	knowsSeal := t.own().progress != Active || t.own().holds != 0
	return !knowsSeal || !t.honest() || t.WritesAfterSeal
}

// witness yields the steps in which the signer vouches for the member's record, or confirms it.
func (t *turn) witness() {
	backers := t.Byzantine
	for _, other := range t.state.signers {
		backers |= other.backers
	}

	next := t.state
	switch {
	case !t.honest() || t.backs(t.own().backers):
	case t.own().backers == 0:
		next.signers[t.signer].backers = one(t.signer)
		t.take(HandoverStep{Action: Vouch}, next)
	case t.backs(backers):
		next.signers[t.signer].backers = backers
		t.take(HandoverStep{Action: Confirm}, next)
	}
}

// decide yields the proposals, approvals and withdrawals of R1.
func (t *turn) decide() {
	pending := t.own().approved &^ t.state.withdrawn
	if pending.Has(t.signer) {
		next := t.state
		next.withdrawn |= one(t.signer)
		t.take(HandoverStep{Action: Withdraw, Proposal: t.signer}, next)
	}

	insists := t.Force && !pending.Has(t.signer)
	if t.honest() && pending != 0 && !insists {
		return
	}
	for p := range proposals {
		next := t.state
		next.signers[t.signer].approved |= one(p)
		switch {
		case t.own().approved.Has(p):
		case p == t.signer:
			next.proposed |= one(p)
			t.take(HandoverStep{Action: Propose, Proposal: p}, next)
		case t.state.proposed.Has(p) && t.honest():
			t.take(HandoverStep{Action: Approve, Proposal: p}, next)
		}
	}
}

// complete yields the automatic steps, from the seal to the signature.
func (t *turn) complete() {
	for p := range proposals {
		if t.maySeal(p) {
			t.seal(p)
		}
		if (t.own().progress == Sealed || !t.honest()) && t.leaders(p).Has(t.signer) {
			t.assemble(p)
		}
	}

	for c, cut := range t.state.cuts {
		if cut.exists && t.honest() {
			t.obtainAndSign(c)
		}
	}
}

// maySeal applies R2: the proposer seals first, and the others follow.
func (t *turn) maySeal(p int) bool {
	switch {
	case t.own().progress != Active:
		return false
	case t.state.seals[p].Has(p) && t.honest():
		return true
	}

	var approvers Set
	for i, other := range t.state.signers {
		if other.approved.Has(p) {
			approvers |= one(i)
		}
	}
	pending := t.state.proposed &^ t.state.withdrawn
	return t.signer == p && !t.calm && pending.Has(p) && t.isQuorum(approvers)
}

func (t *turn) seal(p int) {
	next := t.state
	next.signers[t.signer].progress = Sealed
	next.seals[p] |= one(t.signer)

	// A seal cites the proposer's seal. If the member's record is then in the seal's past, the seal
	// vouches for the record.
	backers := t.own().backers | t.state.sealBackers[p]
	if backers != 0 && !t.state.seals[p].Has(t.signer) {
		next.sealBackers[t.signer] = backers | one(t.signer)
	}
	if t.signer != p {
		next.hear(one(p), Sealed)
	}
	t.take(HandoverStep{Action: Seal, Proposal: p}, next)
}

// hear notes that an honest node holds the logs of some signers up to a stage.
func (s *HandoverState) hear(signers Set, stage Progress) {
	for i := range signers.All() {
		s.signers[i].heard = max(s.signers[i].heard, stage)
	}
}

// assemble yields each cut that the signer can make of a quorum of a proposal's seals (R4).
func (t *turn) assemble(p int) {
	c := 2 * t.signer
	if t.state.cuts[c].exists {
		c++
	}
	if t.state.cuts[c].exists {
		return
	}

	available := t.state.seals[p]
	if !t.calm && !t.Byzantine.Has(p) {
		available |= t.Byzantine
	}
	ownSeal := available & one(t.signer)

	for seals := range one(t.Signers) { // every subset of the signers
		if seals.Len() != t.Quorum || !available.Contains(seals) || !seals.Contains(ownSeal) {
			continue
		}
		backers := t.own().backers
		for i := range seals.All() {
			backers |= t.state.sealBackers[i]
		}

		next := t.state
		next.cuts[c] = cut{
			exists:     true,
			proposal:   uint8(p),
			keeps:      t.backs(backers),
			signatures: one(t.signer),
		}
		if t.honest() {
			next.signers[t.signer].progress = Signed
			next.signers[t.signer].holds |= one(c)
			next.hear(seals&^ownSeal, Sealed)
		}
		t.take(HandoverStep{Action: Assemble, Proposal: p, Cut: c, Seals: seals}, next)
	}
}

// obtainAndSign yields the signer's next step with an existing cut (R4 and R5).
func (t *turn) obtainAndSign(c int) {
	cut := t.state.cuts[c]
	step := HandoverStep{Proposal: int(cut.proposal), Cut: c}
	holds := t.own().holds.Has(c)
	served := t.served(&t.state).Has(c)
	byzantineMayServe := t.Byzantine != 0 && !t.calm
	next := t.state

	switch {
	case t.own().progress == Signed && cut.signatures.Has(t.signer) && !served && !t.LosesEntries:
		step.Action = Reproduce
	case t.own().progress == Signed || AssemblerOf(c) == t.signer:
		return
	case !holds && (served || byzantineMayServe):
		step.Action = Fetch
	case holds && t.own().progress == Sealed && cut.signatures&t.leaders(step.Proposal) != 0:
		step.Action = Sign
		next.signers[t.signer].progress = Signed
		next.cuts[c].signatures |= one(t.signer)
	default:
		return
	}

	next.signers[t.signer].holds |= one(c)
	next.hear(one(AssemblerOf(c)), Signed)
	t.take(step, next)
}

// leaders returns the signers whose cuts of a proposal the others sign.
func (t *turn) leaders(p int) Set {
	switch {
	case t.calm:
		return one(p) | t.nameable()
	case t.state.named != nobody:
		return one(p) | one(int(t.state.named))
	}
	return one(p)
}

// nameable returns the signers that may take over (R7). If a running signer has signed a cut that is
// served and can still get a quorum, the administrators must name such a signer.
func (t *turn) nameable() Set {
	var unsigned Set
	for i := range t.Signers {
		if t.state.signers[i].progress != Signed {
			unsigned |= one(i)
		}
	}

	running := t.running(&t.state)
	var signed Set
	for c := range t.served(&t.state).All() {
		if signatures := t.state.cuts[c].signatures; (signatures | unsigned).Len() >= t.Quorum {
			signed |= signatures & running &^ unsigned
		}
	}
	if t.FollowsLostCut {
		signed = running &^ unsigned
	}

	if signed != 0 || unsigned.Len() < t.Quorum {
		return signed
	}
	return running & unsigned
}

// takeOver yields the step in which the administrators name the signer. They do so only if the proposer
// is gone or Byzantine, or has lost its cut for good.
func (t *turn) takeOver() {
	s := &t.state
	lostCut := t.LosesEntries && s.signers[0].progress == Signed && t.served(s) == 0
	stalled := s.seals[0] != 0 && (!t.running(s).Has(0) || lostCut)
	if !stalled || t.Rivals || s.named != nobody {
		return
	}

	if t.own().progress != Active && t.nameable().Has(t.signer) {
		next := t.state
		next.named = int8(t.signer)
		t.take(HandoverStep{Action: Name}, next)
	}
}

// fail yields the steps in which an honest signer is lost, or restored from a backup. Both destroy
// its cuts and the newest entries of its log. Those entries can survive at a party that does not
// return them: a Byzantine party, or one for which the administrator does not wait.
func (t *turn) fail() {
	for survives := range t.own().progress + 1 {
		next := t.state
		next.signers[t.signer].progress = survives
		next.signers[t.signer].heard = survives
		next.signers[t.signer].holds = 0
		if t.Byzantine == 0 && !t.Override {
			next.truncate(t.signer, survives)
		}

		complete := survives >= t.own().heard
		mayResume := complete || t.Override
		if int(next.restores) < t.Restores && t.own().progress > Active && mayResume {
			restored := next
			restored.restores++
			t.take(HandoverStep{Action: Restore, Survives: survives}, restored)
		}
		if int(next.losses) < t.Losses && complete {
			next.losses++
			next.signers[t.signer].lost = true
			t.take(HandoverStep{Action: Lose, Survives: survives}, next)
		}
	}
}

// truncate removes the records of a signer that go beyond a stage.
func (s *HandoverState) truncate(signer int, survives Progress) {
	if survives < Signed {
		for c := range s.cuts {
			s.cuts[c].signatures &^= one(signer)
			if AssemblerOf(c) == signer {
				s.cuts[c] = cut{}
			}
		}
	}

	if survives < Sealed {
		s.sealBackers[signer] = 0
		for p := range s.seals {
			s.seals[p] &^= one(signer)
		}
	}
}
