// Package cards makes what voters get on paper: cards with a code, letters to those who vote at a
// desk or with a key of their own, and the slips of votes at a desk.
//
// This package is internal to pyvnode, and can change with every release.
//
// # The file of cards
//
// [Write] writes one line for each voter as CSV, for a spreadsheet or a mail merge, and [Read] reads
// back what binds a code to its voter. A roll that is entered writes this file before it registers
// anybody, so that no registered card is ever without its code. It is the only place that has the
// codes: whoever reads it can vote for all.
//
// # Sheets
//
// [Sheets] writes HTML that prints one voter on each page of A4, with the address where the window of
// an envelope is. Nothing in it is loaded from elsewhere. [Slip] writes a slip for a printer of
// receipts, or for A4. Both are in the language of the voter: see package locale, and the directory texts.
//
// Everything here is private, or a secret, and is written only where somebody asked for it.
//
// # Files
//
//	file.go      the file of cards
//	sheets.go    sheets, from sheets.html; qr.go draws their codes
//	refresh.go   updating sheets and the file of cards after an amendment
//	asked.go     as much of the ballot as a sheet has room for
//	reminder.go  the text that reminds voters
//	slip.go      slips, from slip.html
package cards

import (
	"cmp"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/text/locale"
	"pyvnode/node/vault"
)

// About is what all sheets of a ballot have in common.
type About struct {
	ID             record.ContentID // of the ballot
	First          record.ContentID // that the ballot had before it was amended; the same if it never was
	Title          string
	Questions      []Question
	Language       language.Tag // of voters who have none of their own
	BallotLanguage language.Tag // applies without Language; without either it is English, and pages ask the browser
	Opens, Closes  string       // RFC 3339; may be empty, as the rest may
	Zone           string       // name of the time zone of both
	Contact        string
	Weights        bool // votes count by weight
	Secret         bool // votes are encrypted
	Test           bool // this is a rehearsal
	Overwrite      int  // how often a vote may be replaced; -1 without limit

	Network     ledger.Hash
	NetworkName string
	// Parties are those who vouch for votes, and Quorum how many of them it takes; 0 if nobody does.
	Parties []Party
	Quorum  int
	// Nodes are multiaddrs at which cards can vote.
	Nodes []string
	// Page is the address of a page on which cards can vote; empty if there is none. The QR code
	// leads there, with the card after a #, which browsers keep to themselves.
	Page string
	// Vote is the command with which voters vote who have no such page, and Needs are its options. MakeCard is how they make a
	// card of their own: a page, or a command. All may be empty.
	Vote, MakeCard string
	Needs          []string
}

// Party is one who vouches for votes.
type Party struct {
	Name   string // may be empty
	Origin ledger.Origin
}

// Voter is who gets a sheet. One of Code, Key and Desk says by what he votes.
type Voter struct {
	Person vault.Person
	// Language goes before that of the person, and that before the one of all.
	Language language.Tag
	Entry    uuid.UUID // in the vault
	VoterID  string
	Weight   int64
	Code     election.Code    // of the card
	Ballot   record.ContentID // for which the card was made, if that was amended since; zero for the ballot itself
	Key      election.CardKey // that the voter made
	Desk     string           // what the desk is called
	Holder   string           // name of who votes for the voter; empty if nobody does
	Holds    []string         // names of those for whom the voter votes too
}

// Text returns the card of a voter as text, after the address of the page if there is one; for a
// voter with a key of his own without a code, and empty for the voters of desks.
func (a *About) Text(v *Voter) string {
	if v.Desk != "" {
		return ""
	}
	text := (&election.Card{Code: v.Code, Network: a.Network, Ballot: a.ballotOf(v), Nodes: a.Nodes}).Print()
	if a.Page != "" {
		text = a.pageFor(v) + "#" + text
	}
	return text
}

// spokenBy returns the language of a voter; none if nothing says it.
func (a *About) spokenBy(v *Voter) language.Tag {
	return cmp.Or(v.Language, locale.Spoken(v.Person.Language), a.Language, a.BallotLanguage)
}

// ballotOf returns the ballot for which the card of a voter was made. Its key depends on that.
func (a *About) ballotOf(v *Voter) record.ContentID { return cmp.Or(v.Ballot, a.ID) }

// CardKey returns the key of a voter's card, which has a code.
func (a *About) CardKey(v *Voter) election.CardKey {
	return election.CardKeyOf(v.Code.CardKey(a.Network, a.ballotOf(v)))
}

// pageFor returns the address of the page on which a voter votes, in his language; empty without one.
func (a *About) pageFor(v *Voter) string {
	spoken := a.spokenBy(v)
	if a.Page == "" || spoken == language.Und {
		return a.Page
	}
	return strings.TrimSuffix(a.Page, "/") + "/" + spoken.String()
}

// short is how many hex digits name a ballot to people.
const short = 8

// Short returns the beginning of the ballot's ID, which names it to people.
func (a *About) Short() string { return a.ID.String()[:short] }
