package mail

import (
	"cmp"
	"context"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/cards"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/node/text/locale"
	"pyvnode/node/vault"
)

// ballotMailing composes the messages of one ballot.
type ballotMailing struct {
	s            *Service
	ballot       *ballots.BallotStatus
	organisation string
	page         string // the voting page
	results      string // the public pages
}

// voterLetter is what a message to one voter depends on.
type voterLetter struct {
	voter    *registry.NamedVoter
	language language.Tag
	card     *storedCard // nil if the message has no link
	holder   string      // the name of the voter's proxy holder, if any
}

// voters returns the audience of a ballot's mailing.
func (s *Service) voters(ctx context.Context, v *vault.Vault, o *outbox, m *Mailing, spoken language.Tag) (*audience, error) {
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
	a := &audience{Report: Report{Kind: m.Kind, ID: b.ID, Title: b.Title, Blocked: bm.blocked(m.Kind)}, subjects: []record.ContentID{b.First()}}
	if doubt := r.Doubt(); doubt != "" && m.Kind != Result && a.Blocked == nil {
		a.Warnings = append(a.Warnings, doubt)
	}
	if status.Address != nil && status.Address.Kind == health.AddressLAN && a.Blocked == nil {
		a.Warnings = append(a.Warnings, "the link works only on the Wi-Fi that this computer is using now")
	}
	var printed map[election.CardKey]cards.Held
	var tally *ballots.Tally
	switch {
	case m.Kind == Card && b.Phase != election.PhaseClosed:
		printed, err = s.printedCards(v, b, m.Cards)
	case m.Kind == Result && a.Blocked == nil:
		tally, err = s.o.Elections.Tally(ctx, ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: b.ID.String()}}, nil)
	}
	if err != nil {
		return nil, err
	}
	byID := make(map[string]*registry.NamedVoter, len(voters))
	for i := range voters {
		byID[voters[i].VoterID] = &voters[i]
	}
	changed, err := changedAddresses(v, b.First())
	if err != nil {
		return nil, err
	}
	// contact returns where a voter is written to. Once their card has gone to an address, editing the
	// member list does not redirect it.
	contact := func(voter *registry.NamedVoter) (t *target, l voterLetter, emailed *delivery) {
		t = &target{Recipient: Recipient{ID: voter.VoterID, Name: voter.Name()}, person: voter.VoterID}
		l = voterLetter{voter: voter}
		if voter.Person != nil {
			t.Address, t.entry, l.language = voter.Person.Email, *voter.Entry, locale.Spoken(voter.Person.Language)
		}
		if emailed = o.deliveries[deliveryKey{Card, b.First(), voter.VoterID}]; emailed != nil {
			t.Address = emailed.Address
			if l.card = emailed.Card; l.card != nil {
				l.language = cmp.Or(l.card.Language, l.language)
			}
		}
		if address, ok := changed[t.entry]; ok && (emailed == nil || emailed.BadAddress || m.Kind == Result) {
			t.Address = address
		}
		l.language = cmp.Or(l.language, spoken, locale.Spoken(b.Language))
		return t, l, emailed
	}
	for i := range voters {
		voter := &voters[i]
		if !entitled(&voter.Voter) {
			continue
		}
		t, l, emailed := contact(voter)
		holder := byID[voter.Proxy]
		switch m.Kind {
		case Card:
			if held, ok := printed[deref(voter.Card)]; ok && l.card == nil {
				l.card = &storedCard{held.Code.Print(), held.Ballot, *voter.Card, voter.Commit, held.Language}
				l.language = cmp.Or(held.Language, l.language)
			}
			if holder != nil {
				l.holder = holder.Name()
			}
			switch {
			case voter.Card == nil:
				t.Obstacle = NoCard
			case l.card == nil:
				t.Obstacle = NoCode
			default:
				t.card, t.MayChangeAddress = l.card, emailed == nil || emailed.BadAddress
				t.compose = func(sample bool) *Letter { return bm.cardLetter(l, sample) }
			}
		case Reminder:
			if holder != nil { // the holder is reminded, without their own link
				t, l, _ = contact(holder)
				t.ID, l.voter, l.card, l.holder = voter.VoterID, voter, nil, holder.Name()
			} else if emailed == nil || emailed.State != Accepted {
				l.card = nil // a reminder is never the first to carry the link
			}
			if t.card = l.card; voter.Stands == election.ActionCast {
				t.Obstacle = Voted
			}
			t.compose = func(sample bool) *Letter { return bm.reminderLetter(l, sample) }
		case Result:
			if tally != nil {
				t.compose = func(bool) *Letter { return bm.resultLetter(l, tally) }
			}
		}
		a.targets = append(a.targets, t)
	}
	return a, nil
}

// changedAddresses returns the addresses that were changed in the member list after the members
// were registered for a ballot, by the ballot's entry.
func changedAddresses(v *vault.Vault, ballot record.ContentID) (map[uuid.UUID]string, error) {
	listed, changed := map[uuid.UUID]string{}, map[uuid.UUID]string{}
	for e, err := range v.Of(vault.MemberList) {
		if err != nil {
			return nil, err
		}
		listed[e.ID] = e.Person.Email
	}
	for e, err := range v.Of(ballot.String()) {
		if err != nil {
			return nil, err
		}
		if address, ok := listed[e.Member]; ok && address != e.Person.Email {
			changed[e.ID] = address
		}
	}
	return changed, nil
}

func deref(key *election.CardKey) election.CardKey {
	if key == nil {
		return election.CardKey{}
	}
	return *key
}

// blocked returns the reason why a kind of message cannot be sent now, or nil.
func (bm *ballotMailing) blocked(kind Kind) *problem.Problem {
	b := bm.ballot
	refuse := func(reason, message, hint string) *problem.Problem {
		return &problem.Problem{Reason: reason, Message: message, Hint: hint}
	}
	switch {
	case !b.Is("registrar"):
		return refuse("not-registrar", "another organisation runs this vote", "only its organiser can email the members")
	case kind == Result && b.Decryption == election.DecryptionContradicted:
		return refuse("contradicted", "the keyholders' proofs contradict this result", "see the proved totals on the result page")
	case b.IsMeeting && kind != Card:
		return refuse("is-meeting", "only the cards of a meeting can be emailed", "send members the link to its result page yourself")
	case kind == Result && b.Phase != election.PhaseClosed:
		return refuse("not-closed", "there is no result yet", "send it once voting has closed")
	case kind == Result && b.Sealed != nil && b.Sealed.Hides():
		return refuse("not-counted", "the votes have not been counted yet", "wait for the keyholders")
	case kind == Result && b.Final == livetally.Provisional:
		return refuse("not-final", "the result is not final yet", "wait until your partners have confirmed it")
	case kind == Result:
		return nil
	case b.Phase == election.PhaseClosing || b.Phase == election.PhaseClosed:
		return refuse("not-open", "voting has ended", "")
	case kind == Reminder && b.Phase != election.PhaseOpen:
		return refuse("not-open", "voting has not opened yet", "remind members once it is open")
	case bm.page == "":
		return refuse("no-address", "there is no voting page to link to", "choose how members reach the voting page")
	}
	return nil
}

// printedCards returns the ballot's stored codes and those in extra, the content of a
// cards file, by the public key that each yields.
func (s *Service) printedCards(v *vault.Vault, b *ballots.BallotStatus, extra string) (map[election.CardKey]cards.Held, error) {
	all, err := registry.Codes(v, b.First())
	if err != nil {
		return nil, err
	}
	if extra != "" {
		more, err := cards.Read([]byte(extra))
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

// begin starts a letter about the ballot.
func (bm *ballotMailing) begin(l voterLetter, subject, name string) composer {
	c := newLetter(l.language, subject, "Title", bm.ballot.Title)
	c.say("greeting", "Name", name)
	c.sayIf(bm.ballot.Test, "rehearsal")
	return c
}

// addLink adds the voter's link, and the code for typing it.
func (bm *ballotMailing) addLink(c composer, l voterLetter, sample bool) {
	code, err := election.ParseCode(l.card.Code)
	if sample || err != nil { // a stored code always parses
		code = election.NewCode()
		c.say("sample")
	}
	c.add(Block{Text: c.text("vote"), URL: cards.Link(bm.page+"/", l.language, code, bm.s.o.Genesis.Network(), l.card.Ballot)})
	c.add(Block{Text: c.text("type-code", "Page", isolate(c, bm.page)), Code: code.Print()})
	if l.holder != "" {
		c.say("card.proxy", "Holder", l.holder)
	} else {
		c.say("private")
	}
}

// isolate keeps left-to-right text, such as a URL, in order inside a right-to-left sentence.
func isolate(c composer, text string) string {
	if c.Direction() == "rtl" {
		return "\u2066 " + text + " \u2069" // the spaces keep the marks out of a detected link
	}
	return text
}

func (bm *ballotMailing) cardLetter(l voterLetter, sample bool) *Letter {
	d := bm.ballot.Definition
	c := bm.begin(l, "card.subject", l.voter.Name())
	sentences := []string{c.text("card.invitation", "Organisation", bm.organisation, "Title", bm.ballot.Title)}
	opens, secrecy := "opens", "card.recorded"
	switch m := d.Meeting; {
	case d.Sealed != nil, m != nil && m.Secret:
		secrecy = "card.secret"
	case m != nil && !m.Recorded:
		secrecy = "card.mixed"
	}
	if d.Meeting != nil {
		opens = "card.meeting-starts"
	}
	if d.Opens != "" && bm.ballot.Phase == election.PhaseDefined {
		sentences = append(sentences, c.text(opens, "When", c.When(d.Opens, d.Zone)))
	}
	if d.Closes != "" {
		sentences = append(sentences, c.text("closes", "When", c.When(d.Closes, d.Zone)))
	}
	c.add(Block{Text: strings.Join(sentences, " ")})
	bm.addLink(c, l, sample)
	c.sayIf(d.Meeting != nil, "card.meeting")
	c.say(secrecy)
	c.sayIf(d.Contact != "", "contact", "Contact", d.Contact)
	return c.Letter
}

func (bm *ballotMailing) reminderLetter(l voterLetter, sample bool) *Letter {
	d := bm.ballot.Definition
	c := bm.begin(l, "reminder.subject", cmp.Or(l.holder, l.voter.Name()))
	c.sayIf(l.holder == "", "reminder.missing", "Title", bm.ballot.Title)
	c.sayIf(l.holder != "", "reminder.proxy", "Name", l.voter.Name(), "Title", bm.ballot.Title)
	c.sayIf(d.Closes != "", "closes", "When", c.When(d.Closes, d.Zone))
	switch {
	case l.voter.Desk != nil:
		c.say("reminder.desk", "Desk", l.voter.By)
	case l.card != nil:
		bm.addLink(c, l, sample)
	default:
		c.say("reminder.card")
		c.add(Block{Text: c.text("vote"), URL: bm.page + "/" + c.Language})
	}
	c.say("reminder.meanwhile")
	c.sayIf(d.Contact != "", "contact", "Contact", d.Contact)
	return c.Letter
}
