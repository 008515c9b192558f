package mail

import (
	"cmp"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/apps/ballots/cards"
)

// voterLetter is the content of a message to one voter.
type voterLetter struct {
	voterFacts
	card       *storedCard // nil if the message has no link
	formerVote bool        // see [ballots.Voter.FormerVote]
	toProxy    bool        // the card goes to the proxy holder
	note       string      // see [Mailing.Note]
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
	c.add(Block{Text: c.text("vote"), URL: cards.WithName(link, l.Name)})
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
	c.say(bm.reminderReason(l), "Name", l.Name, "Title", bm.ballot.Title)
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

// reminderReason returns the key of the text that says why a voter is reminded.
func (bm *ballotMailing) reminderReason(l voterLetter) string {
	mayBeLost := slices.ContainsFunc(bm.ballot.Caveats, func(c ballots.Caveat) bool { return c.Kind == ballots.CaveatRestored })
	switch {
	case l.formerVote:
		return "former-vote"
	case mayBeLost:
		return "reminder.restored"
	case l.Holder != "":
		return "reminder.proxy"
	}
	return "reminder.missing"
}
