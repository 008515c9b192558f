package mail

import (
	"cmp"
	"context"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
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

// voterLetter is the content of a message to one voter.
type voterLetter struct {
	voterFacts
	card       *storedCard // nil if the message has no link
	formerVote bool        // see [ballots.Voter.FormerVote]
	toProxy    bool        // the card goes to the proxy holder
	note       string      // see [Mailing.Note]
}

// voters returns the audience of a ballot's mailing. Without allCodes, it knows only the outbox's
// codes, which is much faster.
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
	a := &audience{Report: Report{Kind: m.Kind, ID: b.ID, Title: b.Title, Blocked: bm.blocked(m.Kind)}, subjects: []record.ContentID{b.First()}}
	a.public = bm.results
	switch { // not in blocked, because queued messages outlast a change of this node's key
	case b.Interrupted():
		a.Blocked = &problem.Problem{Reason: "network-ended", Message: "a change of parties ended this vote before it was counted", Hint: "define it again"}
	case !b.Is("registrar"):
		a.Blocked = &problem.Problem{Reason: "not-registrar", Message: "another organisation runs this vote", Hint: "only its organiser can email the members"}
	}
	restored := slices.ContainsFunc(status.Warnings, func(w health.Warning) bool { return w.Reason == "restored" })
	if restored && m.Kind == Card && m.Cards != "" {
		a.Warnings = append(a.Warnings, "cards emailed since the restored backup are not on record: replace those whose address has changed")
	}
	if doubt := r.Doubt(); doubt != "" && m.Kind != Result && a.Blocked == nil {
		a.Warnings = append(a.Warnings, doubt)
	}
	if status.Address != nil && status.Address.Kind == health.AddressLAN && a.Blocked == nil {
		a.Warnings = append(a.Warnings, "the link works only on the Wi-Fi that this computer is using now")
	}
	if status.Address != nil && health.AwaitsPhone(status.Address) && a.Blocked == nil {
		a.Warnings = append(a.Warnings, problem.MessageOf(health.ErrNoPhone))
	}
	var printed map[election.CardKey]cards.Held
	var counted *results
	switch {
	case m.Kind == Card && allCodes && b.Phase != election.PhaseClosed:
		printed, err = s.printedCards(v, b, m.Cards)
	case m.Kind == Result && a.Blocked == nil:
		counted, err = s.readResults(ctx, b)
	}
	if err != nil {
		return nil, err
	}
	if counted != nil {
		a.Blocked = counted.blocked()
		a.Warnings = append(a.Warnings, tieWarnings(counted, o.summaries[summaryKey(Result, b.First())])...)
		a.isMeeting = b.IsMeeting
	}
	byID := make(map[string]*registry.NamedVoter, len(voters))
	var entries []uuid.UUID
	for i := range voters {
		byID[voters[i].VoterID] = &voters[i]
		if entry := voters[i].Entry; entry != nil {
			entries = append(entries, *entry)
		}
	}
	addresses, err := readAddresses(v, entries)
	if err != nil {
		return nil, err
	}
	traced := s.config.Load().Traces[b.First()]
	for i := range voters {
		voter := &voters[i]
		if !entitled(&voter.Voter) {
			continue
		}
		l := voterLetter{voterFacts: voterFacts{Name: voter.Name(), Proxy: voter.Proxy}, formerVote: voter.FormerVote, note: m.Note}
		if voter.Desk != nil {
			l.Desk = voter.By
		}
		reader := voter
		if holder := byID[voter.Proxy]; holder != nil {
			l.Holder = holder.Name()
			if m.Kind == Reminder {
				reader = holder
			}
		}

		emailed := o.deliveries[deliveryKey{Card, b.First(), reader.VoterID}]
		t := contact(reader, emailed, addresses)
		if holder := byID[voter.Proxy]; holder != nil && m.goesToProxy(voter, emailed) {
			t.redirect(contact(holder, o.deliveries[deliveryKey{Card, b.First(), holder.VoterID}], addresses))
			l.toProxy = true
		}
		t.ID = voter.VoterID
		t.voted = voter.Stands == election.ActionCast && !b.IsMeeting
		if held, ok := printed[deref(voter.Card)]; ok && t.card == nil {
			t.card = &storedCard{held.Code.Print(), held.Ballot, *voter.Card, voter.Commit, held.Language}
			t.trace = traced.of(t.card)
		}
		if t.card != nil {
			l.Language = t.card.Language
		}
		if reader.Person != nil {
			l.Language = cmp.Or(l.Language, locale.Spoken(reader.Person.Language))
		}
		l.Language = cmp.Or(l.Language, spoken, locale.Spoken(b.Language))

		switch m.Kind {
		case Card:
			t.bindCard(voter, emailed)
		case Reminder:
			// A reminder is never the first to carry the link to an address.
			if reader != voter || emailed == nil || emailed.State != Accepted || !sameAddress(t.Address, emailed.Address) {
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
		if m.Kind == Reminder || t.card != nil || counted != nil {
			t.compose = func(sample bool) *Letter { return bm.letter(m.Kind, l, counted, sample) }
		}
		a.targets = append(a.targets, t)
	}
	return a, nil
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

// goesToProxy reports whether a voter's card goes to their proxy holder: on request, or because it did before.
func (m *Mailing) goesToProxy(voter *registry.NamedVoter, emailed *delivery) bool {
	requested := m.ToProxy && m.Only == voter.VoterID
	return m.Kind == Card && (requested || emailed != nil && emailed.Proxy == voter.Proxy)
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
	case kind == Reminder && ballots.DeadlinePassed(b):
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

// letter writes a message of any kind. A sample has no working code.
func (bm *ballotMailing) letter(kind Kind, l voterLetter, counted *results, sample bool) *Letter {
	switch kind {
	case Card:
		return bm.cardLetter(l, sample)
	case Reminder:
		return bm.reminderLetter(l, sample)
	}
	return bm.resultLetter(l, counted)
}

// begin starts a letter about the ballot.
func (bm *ballotMailing) begin(l voterLetter, subject, name string) composer {
	c := newLetter(l.Language, subject, "Title", bm.ballot.Title, "Name", l.Name)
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
	link := cards.Link(bm.page+"/", l.Language, code, bm.s.o.Genesis.Network(), l.card.Ballot)
	if isOld := bm.s.o.PageIsOld; isOld == nil || !isOld() {
		link = cards.WithName(link, l.Name)
	}
	c.add(Block{Text: c.text("vote"), URL: link})
	c.add(Block{Text: c.text("type-code", "Page", isolate(c, bm.page)), Code: code.Print()})
	c.sayIf(isOnLocalNetwork(bm.page), "wifi")
	if l.Holder != "" && !l.toProxy {
		c.say("card.proxy", "Holder", l.Holder)
	} else {
		c.say("private")
	}
}

// isOnLocalNetwork reports whether a page is at a private IP address.
func isOnLocalNetwork(page string) bool {
	u, err := url.Parse(page)
	if err != nil {
		return false
	}
	ip, err := netip.ParseAddr(u.Hostname())
	return err == nil && (ip.IsPrivate() || ip.IsLinkLocalUnicast())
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
	reader := l.Name
	subject := "card.subject"
	if l.toProxy {
		reader = l.Holder
		subject = "card.proxy-subject" // mail programs fold messages with the same subject
	}
	c := bm.begin(l, subject, reader)
	for line := range strings.Lines(l.note) {
		if line = strings.TrimSpace(line); line != "" {
			c.add(Block{Text: line})
		}
	}
	c.sayIf(l.toProxy, "card.for-proxy", "Name", l.Name)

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
	if deadline := announce.Deadline(bm.ballot); deadline != nil {
		sentences = append(sentences, sentence.Plain(c.Texts, deadline))
	}
	c.add(Block{Text: strings.Join(sentences, " ")})
	c.sayIf(l.formerVote, "former-vote", "Title", bm.ballot.Title)
	bm.addLink(c, l, sample)
	c.sayIf(d.Meeting != nil, "card.meeting")
	c.sayIf(d.Meeting == nil, "card.keep")
	c.say(secrecy)
	c.sayIf(d.Contact != "", "contact", "Contact", d.Contact)
	return c.Letter
}

func (bm *ballotMailing) reminderLetter(l voterLetter, sample bool) *Letter {
	d := bm.ballot.Definition
	c := bm.begin(l, "reminder.subject", cmp.Or(l.Holder, l.Name))
	c.sayIf(l.formerVote, "former-vote", "Title", bm.ballot.Title)
	c.sayIf(l.Holder == "" && !l.formerVote, "reminder.missing", "Title", bm.ballot.Title)
	c.sayIf(l.Holder != "" && !l.formerVote, "reminder.proxy", "Name", l.Name, "Title", bm.ballot.Title)
	c.announce(announce.Deadline(bm.ballot))
	switch {
	case l.Desk != "":
		c.say("reminder.desk", "Desk", l.Desk)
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
