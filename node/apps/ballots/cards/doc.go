// Package cards renders the papers that voters receive: cards with a code (the voting credential),
// letters for voters who use a desk or their own key, and slips for desk votes.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with sheets.go, which renders the printed cards.
//
// # The cards file
//
// [Write] writes one CSV row per voter, for a spreadsheet or mail merge, and [Read] reads back the
// link between each code and its voter. An import writes this file before it registers anyone, so
// the code of a registered card is never lost. The codes are stored nowhere else, and anyone who
// can read the file can vote as every voter in it.
//
// # Sheets
//
// [Sheets] writes self-contained HTML with one A4 page per voter and the address placed for a
// window envelope. [Slip] writes a slip for a receipt printer or A4. Both use the voter's language;
// see package locale and the texts directory.
//
// All output is private or secret, and is written only where the user asks.
package cards

import (
	"cmp"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/vault"
)

// About holds the data shared by all sheets of a ballot.
type About struct {
	// ID is the ballot's current ID.
	ID record.ContentID
	// First is the ballot's ID before any amendment.
	First     record.ContentID
	Title     string
	Questions []Question
	// Language is used for voters who have no language of their own.
	Language language.Tag
	// BallotLanguage is used if Language is unset. Without either, sheets use English and pages
	// follow the browser.
	BallotLanguage language.Tag
	// Opens and Closes are in RFC 3339 format. They and the following fields are optional.
	Opens, Closes string
	// Zone names the time zone in which Opens and Closes are shown.
	Zone string
	// Autoclose means that voting ends at Closes. Otherwise that time is only a request.
	Autoclose bool
	Contact   string
	Weights   bool // votes count by weight
	Secret    bool // votes are encrypted
	Test      bool // this is a rehearsal
	// Overwrite is how often a vote may be replaced; -1 means unlimited.
	Overwrite int
	// Meeting marks the cards of a meeting, which has no Questions. Secret then applies to all of its
	// items, and Mixed says that each can be secret or not.
	Meeting, Mixed bool `json:",omitempty"`

	Network     ledger.Hash
	NetworkName string
	Logo        []byte `json:",omitempty"` // a PNG image; may be nil
	// Parties are the cosigners, and Quorum is how many must vouch for a vote; 0 without cosigners.
	Parties []Party
	Quorum  int
	// Nodes are the multiaddrs of nodes that accept card votes.
	Nodes []string
	// Page is the URL of a casting page, if any. The QR code links to it with the card in the
	// fragment, which browsers do not send to the server.
	Page string
	// ShortLinks says that Page is a node's public address, which reads the compact form of cards.
	ShortLinks bool `json:",omitempty"`
	// Vote is the command for voting without a page, and Needs are its options. MakeCard is the
	// page or command with which voters generate their own card. All are optional.
	Vote, MakeCard string
	Needs          []string
}

// Party is a cosigner.
type Party struct {
	Name   string // may be empty
	Origin ledger.Origin
}

// Voter is the recipient of a sheet. One of Code, Key and Desk is set, depending on how they vote.
type Voter struct {
	Person vault.Person
	// Language overrides the person's language, which overrides [About.Language].
	Language language.Tag
	// Entry is the ID of the voter's entry in the vault.
	Entry   uuid.UUID
	VoterID string
	Weight  int64
	// Code is the secret code on the voter's card.
	Code election.Code
	// Ballot is the ballot that the card was issued for, if that has since been amended. Otherwise
	// it is zero.
	Ballot record.ContentID
	Key    election.CardKey // a key that the voter generated
	Desk   string           // the desk's name
	Holder string           // name of the voter's proxy holder, if any
	Holds  []string         // names of the voters whom this voter represents
}

// Text returns a voter's card as text, prefixed with the page's URL if there is one. It contains no
// code for a voter with their own key, and is empty for a desk voter.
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

// spokenBy returns a voter's language, or the zero tag if none is set.
func (a *About) spokenBy(v *Voter) language.Tag {
	return cmp.Or(v.Language, locale.Spoken(v.Person.Language), a.Language, a.BallotLanguage)
}

// ballotOf returns the ballot that a voter's card was issued for. The card's key is derived from
// it.
func (a *About) ballotOf(v *Voter) record.ContentID { return cmp.Or(v.Ballot, a.ID) }

// CardKey derives the public key from the code of a voter's card.
func (a *About) CardKey(v *Voter) election.CardKey {
	return election.CardKeyOf(v.Code.CardKey(a.Network, a.ballotOf(v)))
}

// pageFor returns the URL of the voting page in a voter's language, or "" if there is no page.
func (a *About) pageFor(v *Voter) string { return localized(a.Page, a.spokenBy(v)) }

// short is the number of hex digits in an abbreviated ballot ID.
const short = 8

// Short returns the abbreviated ballot ID.
func (a *About) Short() string { return a.ID.String()[:short] }
