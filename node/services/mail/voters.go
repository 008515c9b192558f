package mail

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
)

// ballotMailing composes the messages of one ballot.
type ballotMailing struct {
	s            *Service
	ballot       *ballots.BallotStatus
	organisation string
	page         string // the voting page
	results      string // the public pages
}

// voterFacts are the parts of a voter's message that need the vault.
type voterFacts struct {
	Name     string       `json:"name"`
	Language language.Tag `json:"language"`
	Desk     string       `json:"desk,omitempty"`
	Proxy    string       `json:"proxy,omitempty"`  // the ID of the proxy holder
	Holder   string       `json:"holder,omitempty"` // their name
}

// voters returns the audience of a ballot's mailing, with a target for each voter who is still on the
// roll. Without allCodes, it knows only the outbox's codes, which is much faster.
//
// The kind of message decides who reads it, and whether it has the voter's link:
//
//   - A card has the link. It goes to the voter or their proxy holder; see [targetBuilder.goesToProxy].
//   - A reminder goes to the proxy holder if there is one, and otherwise to the voter. It has the
//     link only if the voter's card email was accepted for the same address.
//   - A result goes to the voter, and has no link.
//
// For example, if Hal holds Gina's proxy, Gina gets her card and the result. Hal gets the reminder
// about her vote, without her link.
func (s *Service) voters(ctx context.Context, v *vault.Vault, o *outbox, m *Mailing, spoken language.Tag, allCodes bool) (*audience, error) {
	b, err := s.o.Elections.Status(ctx, ballots.BallotQuestion{Ballot: m.Of}, nil)
	if err != nil {
		return nil, err
	}
	status := s.o.Status()
	bm := &ballotMailing{s, b, s.o.Branding().Name, status.CastPage, status.Public}
	r := &registry.Registry{Elections: s.o.Elections, Genesis: s.o.Genesis, Vault: v, Page: bm.page}
	voters, err := r.Voters(ctx, registry.OfVoters{Ballot: b.ID.String()}, nil)
	if err != nil {
		return nil, err
	}

	a := &audience{
		Report:   Report{Kind: m.Kind, ID: b.ID, Title: b.Title, Blocked: bm.blockedForNewMail(m.Kind)},
		subjects: []record.ContentID{b.First()},
		public:   bm.results,
	}
	a.warnOfLinks(m, &status, r.Doubt())

	targets := targetBuilder{ballotMailing: bm, request: m, outbox: o, spoken: spoken}
	switch {
	case m.Kind == Card && allCodes && b.Phase != election.PhaseClosed:
		targets.printed, err = s.printedCards(v, b, m.Cards)
	case m.Kind == Result && a.Blocked == nil:
		targets.counted, err = s.readResults(ctx, b)
	}
	if err != nil {
		return nil, err
	}
	a.builder = &targets
	if counted := targets.counted; counted != nil {
		a.Blocked = counted.blocked()
		a.Warnings = append(a.Warnings, tieWarnings(counted, o.summaries[summaryKey(Result, b.First())])...)
		a.isMeeting = b.IsMeeting
	}

	if a.targets, err = targets.build(v, voters); err != nil {
		return nil, err
	}
	return a, nil
}

// warnOfLinks adds the reasons why voting links may not work, or may reach the wrong person. doubt is
// the result of [registry.Registry.Doubt].
func (a *audience) warnOfLinks(m *Mailing, status *health.Status, doubt string) {
	restored := slices.ContainsFunc(status.Warnings, func(w health.Warning) bool { return w.Reason == "restored" })
	if restored && m.Kind == Card && m.Cards != "" {
		a.Warnings = append(a.Warnings, "cards emailed since the restored backup are not on record: replace those whose address has changed")
	}
	if a.Blocked != nil {
		return
	}

	if doubt != "" && m.Kind != Result {
		a.Warnings = append(a.Warnings, doubt)
	}
	if status.Address != nil && status.Address.Kind == health.AddressLAN {
		a.Warnings = append(a.Warnings, "the link works only on the Wi-Fi that this computer is using now")
	}
}

// targetBuilder turns the voters of a ballot into the targets of one mailing.
type targetBuilder struct {
	*ballotMailing
	request *Mailing
	outbox  *outbox
	spoken  language.Tag                    // the language for voters who have none
	printed map[election.CardKey]cards.Held // nil unless cards are being sent
	counted *results                        // nil unless a result is being sent

	// These are set by build.
	byID      map[string]*registry.NamedVoter
	addresses map[uuid.UUID]voterAddresses
	traced    traces
}

// build returns a target for each voter who is still on the roll.
func (tb *targetBuilder) build(v *vault.Vault, voters []registry.NamedVoter) (all []*target, err error) {
	tb.byID = make(map[string]*registry.NamedVoter, len(voters))
	var entries []uuid.UUID
	for i := range voters {
		tb.byID[voters[i].VoterID] = &voters[i]
		if entry := voters[i].Entry; entry != nil {
			entries = append(entries, *entry)
		}
	}
	if tb.addresses, err = readAddresses(v, entries); err != nil {
		return nil, err
	}
	tb.traced = tb.s.config.Load().Traces[tb.ballot.First()]

	for i := range voters {
		if entitled(&voters[i].Voter) {
			all = append(all, tb.target(&voters[i]))
		}
	}
	return all, nil
}

// target returns the recipient and the content of the message about one voter.
func (tb *targetBuilder) target(voter *registry.NamedVoter) *target {
	kind := tb.request.Kind
	holder := tb.byID[voter.Proxy]
	reader := voter
	if holder != nil && kind == Reminder {
		reader = holder
	}

	emailed := tb.emailedCard(reader)
	t := contact(reader, emailed, tb.addresses)
	t.ID = voter.VoterID
	t.voted = voter.Stands == election.ActionCast && !tb.ballot.IsMeeting
	if held, ok := tb.printed[deref(voter.Card)]; ok && t.card == nil {
		t.card = &storedCard{held.Code.Print(), held.Ballot, *voter.Card, voter.Commit, held.Language}
		t.trace = tb.traced.of(t.card)
	}
	toProxy := holder != nil && tb.goesToProxy(t, voter, emailed)
	if toProxy {
		t.redirect(contact(holder, tb.emailedCard(holder), tb.addresses))
	}

	// The card's language applies even to a message without a link, so it is read before the card is dropped.
	l := voterLetter{
		voterFacts: factsOf(voter, holder, tb.languageOf(reader, t.card)),
		formerVote: voter.FormerVote,
		toProxy:    toProxy,
		note:       tb.request.Note,
	}

	switch kind {
	case Card:
		t.bindCard(voter, emailed)
	case Reminder:
		// A reminder is never the first to carry the link to an address.
		if reader != voter || !emailed.wasAcceptedFor(t.Address) {
			t.card = nil
		}
		if t.voted && !voter.FormerVote {
			t.Obstacle = Voted
		}
	case Result:
		t.card = nil
	}

	l.card = t.card
	t.voter = &l.voterFacts
	if kind == Reminder || t.card != nil || tb.counted != nil {
		t.compose = func(sample bool) *Letter { return tb.letter(kind, l, tb.counted, sample) }
	}
	return t
}

// emailedCard returns the delivery of a voter's card, or nil.
func (tb *targetBuilder) emailedCard(voter *registry.NamedVoter) *delivery {
	return tb.outbox.deliveries[deliveryKey{Card, tb.ballot.First(), voter.VoterID}]
}

// languageOf returns the first language that is set: the card's, the reader's, the mailing's or the
// ballot's. card may be nil.
func (tb *targetBuilder) languageOf(reader *registry.NamedVoter, card *storedCard) language.Tag {
	var ofCard, ofReader language.Tag
	if card != nil {
		ofCard = card.Language
	}
	if reader.Person != nil {
		ofReader = locale.Spoken(reader.Person.Language)
	}
	return cmp.Or(ofCard, ofReader, tb.spoken, locale.Spoken(tb.ballot.Language))
}

// factsOf returns the private facts of a voter's message. holder is nil if the voter has no proxy.
func factsOf(voter, holder *registry.NamedVoter, spoken language.Tag) voterFacts {
	facts := voterFacts{Name: voter.Name(), Language: spoken, Proxy: voter.Proxy}
	if voter.Desk != nil {
		facts.Desk = voter.By
	}
	if holder != nil {
		facts.Holder = holder.Name()
	}
	return facts
}

// contact returns a voter with the address that an officer gave last, in the member list or for their
// card. emailed is the delivery of that card, if there is one.
func contact(voter *registry.NamedVoter, emailed *delivery, addresses map[uuid.UUID]voterAddresses) *target {
	t := &target{Recipient: Recipient{Name: voter.Name()}, person: voter.VoterID, commit: voter.Commit}
	if voter.Person != nil {
		t.registered = voter.Person.Email
		t.entry = *voter.Entry
	}
	t.listed = t.registered
	if a, ok := addresses[t.entry]; ok {
		t.listed = a.listed
	}

	t.Address = t.listed
	if emailed == nil || emailed.Address == "" {
		return t
	}
	t.card = emailed.Card
	if emailed.Proxy == "" && *cmp.Or(emailed.Listed, &t.registered) == t.listed {
		t.Address = emailed.Address
	}
	return t
}

// goesToProxy reports whether a voter's card goes to their proxy holder: on request, or because it did
// before. t must still have the voter's own address.
//
// A restore loses the record of who got the card. The card then goes to the holder, who votes with it,
// unless its trace shows that it was emailed to the voter.
func (tb *targetBuilder) goesToProxy(t *target, voter *registry.NamedVoter, emailed *delivery) bool {
	m := tb.request
	switch {
	case m.Kind != Card:
		return false
	case m.ToProxy && m.Only == voter.VoterID:
		return true
	case emailed != nil:
		return emailed.Proxy == voter.Proxy
	}

	restored := tb.s.config.Load().Restored[summaryKey(Card, tb.ballot.First())]
	wentToVoter := t.trace != "" && (t.mayReach(normalAddress(t.Address)) || t.mayReach(normalAddress(t.registered)))
	return restored && !wentToVoter
}

// redirect addresses a voter's card to their proxy holder.
func (t *target) redirect(holder *target) {
	t.proxy = holder.person
	t.person = holder.person
	t.entry = holder.entry
	t.listed = holder.listed
	t.Address = holder.Address
}

// bindCard keeps a code at the one address that it may have reached.
func (t *target) bindCard(voter *registry.NamedVoter, emailed *delivery) {
	switch {
	case voter.Card == nil:
		t.Obstacle = NoCard
		return
	case t.card == nil:
		t.Obstacle = NoCode
		return
	case t.trace != "":
		for _, address := range []string{t.Address, t.registered} {
			if t.mayReach(normalAddress(address)) {
				t.reached = normalAddress(address)
			}
		}
		if t.Address != "" && !t.mayReach(normalAddress(t.Address)) {
			t.Obstacle = Elsewhere
		}
	case emailed != nil && emailed.Card != nil && !emailed.Undelivered:
		t.reached = emailed.Address
		t.trace = t.card.mac(t.reached)
		if !sameAddress(t.Address, t.reached) {
			t.NewAddress = t.Address
			t.outdated = true
		}
		t.Address = t.reached
	}
	t.MayChangeAddress = t.trace == ""
}

// mayReach reports whether the target's code may be sent to an address.
func (t *target) mayReach(address string) bool {
	return t.trace == "" || t.trace == t.card.mac(address)
}

func deref(key *election.CardKey) election.CardKey {
	if key == nil {
		return election.CardKey{}
	}
	return *key
}

const reasonNoPage = "no-address"

// blockedForNewMail is like blocked, with two more reasons that apply only to new messages. Queued
// messages outlast a change of the parties or of this node's key.
func (bm *ballotMailing) blockedForNewMail(kind Kind) *problem.Problem {
	switch {
	case bm.ballot.Interrupted():
		return &problem.Problem{Reason: "network-ended", Message: "a change of parties ended this vote before it was counted", Hint: "define it again"}
	case !bm.ballot.Is("registrar"):
		return &problem.Problem{Reason: "not-registrar", Message: "another organisation runs this vote", Hint: "only its organiser can email the members"}
	}
	if blocked := bm.blocked(kind); blocked != nil {
		return blocked
	}
	if kind.linksToVotingPage() && bm.s.awaitsPhone() {
		return explain.Error(health.ErrNoPhone)
	}
	return nil
}

// blocked returns the reason why a kind of message cannot be sent now, or nil.
func (bm *ballotMailing) blocked(kind Kind) *problem.Problem {
	b := bm.ballot
	refuse := func(reason, message, hint string) *problem.Problem {
		return &problem.Problem{Reason: reason, Message: message, Hint: hint}
	}
	switch {
	case kind == Result && b.Decryption == election.DecryptionContradicted:
		return refuse("contradicted", "the keyholders' proofs contradict this result", "see the proved totals on the result page")
	case b.IsMeeting && kind == Reminder:
		return refuse("is-meeting", "a meeting has no reminders", "email its cards again instead")
	case b.IsMeeting && kind == Result && b.Phase != election.PhaseClosed:
		return refuse("not-closed", "the meeting has not ended", "send its results afterwards")
	case kind == Result && b.Phase != election.PhaseClosed:
		return refuse("not-closed", "there is no result yet", "send it once voting has closed")
	case kind == Result && b.Sealed != nil && b.Sealed.Hides():
		return refuse("not-counted", "the votes have not been counted yet", "wait for the keyholders")
	case kind == Result && !ballots.Settled(b.Final):
		return refuse("not-final", "the result is not final yet", "wait until your partners have confirmed it")
	case kind == Result:
		return nil
	case b.Phase == election.PhaseClosing || b.Phase == election.PhaseClosed:
		return refuse("not-open", "voting has ended", "")
	case kind == Reminder && b.Phase != election.PhaseOpen:
		return refuse("not-open", "voting has not opened yet", "remind members once it is open")
	case kind == Reminder && b.DeadlinePassed():
		return refuse("not-open", "the deadline has passed", "extend it first")
	case bm.page == "":
		return refuse(reasonNoPage, "there is no voting page to link to", "choose how members reach the voting page")
	}
	return nil
}

// printedCards returns the ballot's stored codes and those in extra, the content of a
// table or sheet of cards, by the public key that each yields.
func (s *Service) printedCards(v *vault.Vault, b *ballots.BallotStatus, extra string) (map[election.CardKey]cards.Held, error) {
	all, err := registry.Codes(v, b.First())
	if err != nil {
		return nil, err
	}
	if extra != "" {
		read := cards.Read
		if strings.HasPrefix(strings.TrimSpace(extra), "<") {
			read = cards.ReadSheets
		}
		more, err := read([]byte(extra))
		if err != nil {
			return nil, problem.Refuse(problem.ClassUsage, "bad-cards", "use the file that was written when the voters were registered", "the cards cannot be read: %v", err)
		}
		all = append(all, more...)
	}
	byKey := make(map[election.CardKey]cards.Held, len(all))
	for _, held := range all {
		if !held.Code.IsZero() {
			byKey[election.CardKeyOf(held.Code.CardKey(s.o.Genesis.Network(), held.Ballot))] = held
		}
	}
	return byKey, nil
}

// notePage records the voting page in emailed cards, so that a change of the address is reported.
func (s *Service) notePage(kind Kind, ballot record.ContentID, supersede bool) {
	if kind != Card {
		return
	}
	page, _ := s.o.Links()
	if err := registry.NoteCardPage(registry.CardFilesOf(s.o.Data, ballot), registry.EmailedCards, page, supersede); err != nil {
		s.o.Log.Warn("cannot record the address in the emailed cards", "error", err)
	}
}
