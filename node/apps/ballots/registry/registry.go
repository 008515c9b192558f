package registry

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
)

// Registry is the registrar's election office: it knows the voters' identities and issues their
// cards. Private data appears only in files and responses that a user requested. Errors, the
// journal and the ledger refer to voters by ID.
type Registry struct {
	Elections ballots.Elections
	Genesis   *ledger.Genesis
	// Vault may be nil if no names are needed.
	Vault *vault.Vault
	// Names adds or overrides the genesis document's names for desks and parties.
	Names map[ledger.Origin]string
	// Nodes and Page are where cards can vote, see [cards.About].
	Nodes []string
	Page  string
	// VerifyPage returns an error if voters cannot reach Page. It is called before cards or reminders
	// are made, and may be nil.
	VerifyPage func(context.Context) error
	// ShortLinks says that Page is the public address, which reads short links.
	ShortLinks bool
	Logo       []byte // a PNG image for letters; may be nil
	// Language is the default language of cards and letters. If unset, the ballot's language is
	// used.
	Language language.Tag
	// Commands also supplies the commands printed on cards, for voters who use this program.
	Commands problem.Commands
}

// Check validates the addresses that are printed on cards.
func (r *Registry) Check() error {
	card := election.Card{Nodes: r.Nodes}
	if _, err := election.ParseCard(card.Print()); len(r.Nodes) > 0 && err != nil {
		return problem.Refuse(problem.ClassUsage, "bad-node", "a node's address ends in its peer ID: /dns4/node.example/tcp/4711/p2p/12D3KooW…", "%v", err)
	}
	isWebAddress := strings.HasPrefix(r.Page, "https://") || strings.HasPrefix(r.Page, "http://")
	if (r.Page != "" && !isWebAddress) || strings.ContainsAny(r.Page, "# \t\n") {
		return problem.Refuse(problem.ClassUsage, "bad-page", "give it as https://vote.example.org/", "%q is not the address of a page", record.Shorten(r.Page))
	}
	return nil
}

// verifyPage calls VerifyPage, if it is set.
func (r *Registry) verifyPage(ctx context.Context) error {
	if r.VerifyPage == nil {
		return nil
	}
	return r.VerifyPage(ctx)
}

// Doubt returns a warning if voters will have trouble voting at the address on their cards, or "".
func (r *Registry) Doubt() string {
	page, err := url.Parse(r.Page)
	if r.Page == "" || err != nil {
		return "the cards name no page for voting, so voters need a computer with the program pyvnode"
	}
	if at := net.ParseIP(page.Hostname()); page.Hostname() == "localhost" || at.IsLoopback() {
		return "the cards lead to " + r.Page + ", which only this machine can open. Give an address that voters' phones can reach"
	}
	return ""
}

// label returns an origin's display name.
func (r *Registry) label(of ledger.Origin) string {
	return cmp.Or(r.Names[of], r.Genesis.Parties.Of(of))
}

// about returns the data shared by all cards of a ballot.
func (r *Registry) about(b *ballots.BallotStatus) *cards.About {
	a := &cards.About{
		Language: r.Language,
		Network:  r.Genesis.Network(), NetworkName: r.Genesis.Name, Quorum: r.Genesis.Quorum, Nodes: r.Nodes, Page: r.Page, ShortLinks: r.ShortLinks,
		Logo: r.Logo,
		Vote: r.Commands.Line(problem.Vote), MakeCard: r.Commands.Line(problem.MakeCard),
	}
	if len(r.Nodes) > 0 && r.Commands != nil {
		a.Needs = []string{r.Commands.Line(problem.GiveOption, "ballot", b.ID.String()), r.Commands.Line(problem.GiveOption, "node", r.Nodes[0])}
	}
	if r.Page != "" {
		a.MakeCard = strings.TrimSuffix(r.Page, "/") + "/" + ballots.OwnCardPage
	}
	describeBallot(a, b)
	for _, c := range r.Genesis.Cosigners {
		a.Parties = append(a.Parties, cards.Party{Name: cmp.Or(r.Names[c], r.Genesis.Parties[c]), Origin: c})
	}
	return a
}

// NamedVoter is a voter with their identity. Person is nil if the vault does not have it.
type NamedVoter struct {
	ballots.Voter
	By     string        `json:"by"` // "card" or the desk's name
	Entry  *uuid.UUID    `json:"entry,omitempty"`
	Person *vault.Person `json:"person,omitempty"`
}

// Name returns the voter's name, or their voter ID if the name is unknown.
func (n *NamedVoter) Name() string {
	if n.Person == nil || n.Person.Name == "" {
		return n.VoterID
	}
	return n.Person.Name
}

// OfVoters filters a ballot's voters.
type OfVoters struct {
	Ballot   string
	Voter    string // only this voter ID; empty for all
	NotVoted bool   // only voters who have no effective vote and can still cast one
	Desk     string // a desk's name or peer ID, or "card"; empty for all
	Find     string // a name, telephone number, e-mail address or number, see [vault.Vault.Search]; empty for all
}

// Voters lists the voters of a ballot: sorted by name if there is a vault, otherwise in the order
// of registration. Voters who were taken off the roll are left out.
func (r *Registry) Voters(ctx context.Context, of OfVoters, p problem.Progress) ([]NamedVoter, error) {
	voters := []NamedVoter{}
	err := r.EachVoter(ctx, of, p, func(v *NamedVoter) { voters = append(voters, *v) })
	sortByName(voters, func(v NamedVoter) *vault.Person { return v.Person })
	return voters, err
}

// sortByName sorts a list for officers to read. Items without a person come first.
func sortByName[T any](list []T, person func(T) *vault.Person) {
	folded := map[string]string{}
	name := func(item T) string {
		p := person(item)
		if p == nil {
			return ""
		}
		if _, ok := folded[p.Name]; !ok {
			folded[p.Name] = vault.Fold(p.Name)
		}
		return folded[p.Name]
	}
	slices.SortStableFunc(list, func(a, b T) int { return strings.Compare(name(a), name(b)) })
}

// EachVoter calls each for every voter that [Registry.Voters] would list, in the order of
// registration. It reuses the memory of the argument.
func (r *Registry) EachVoter(ctx context.Context, of OfVoters, p problem.Progress, each func(*NamedVoter)) error {
	entry := r.entryOf
	if of.Voter == "" || of.Find != "" {
		names, err := r.searchVault(of.Find)
		if err != nil {
			return err
		}
		entry = func(commit string) *vault.Entry { return names[commit] }
	}
	parties := r.Genesis.Parties
	if r.Genesis.Predecessor != nil { // the ballot's desks may have left, or changed their keys
		s, err := r.Elections.Status(ctx, ballots.BallotQuestion{Ballot: of.Ballot}, p)
		if err != nil {
			return err
		}
		parties = s.Parties
	}

	var n NamedVoter
	// labels caches the name of each desk.
	labels := map[ledger.Origin]string{}
	known := of.Desk == "" || strings.EqualFold(of.Desk, byCard)
	err := r.Elections.Voters(ctx, ballots.VotersQuestion{Ballot: of.Ballot, Voter: of.Voter}, p, func(v *ballots.Voter) error {
		n = NamedVoter{Voter: *v, By: byCard}
		if v.Desk != nil {
			if labels[*v.Desk] == "" {
				labels[*v.Desk] = cmp.Or(r.Names[*v.Desk], parties.Of(*v.Desk))
			}
			n.By = labels[*v.Desk]
		}
		there := of.Desk == "" || n.votesBy(of.Desk)
		known = known || there
		switch {
		case !there, v.Class == election.OffRoll:
		case of.NotVoted && (v.Stands == election.ActionCast || v.Stands == election.ActionWithdraw):
		case of.Find != "" && entry(v.Commit) == nil:
		default:
			if e := entry(v.Commit); e != nil {
				n.Entry, n.Person = &e.ID, &e.Person
			}
			each(&n)
		}
		return nil
	})
	if err != nil || known {
		return err
	}
	return r.isDesk(ctx, of, p)
}

// votesBy reports whether method is the voter's way to vote: "card", or a desk's name or peer ID.
func (v *NamedVoter) votesBy(method string) bool {
	return strings.EqualFold(method, v.By) || (v.Desk != nil && method == v.Desk.String())
}

// isDesk returns a refusal unless of.Desk names one of the ballot's desks.
func (r *Registry) isDesk(ctx context.Context, of OfVoters, p problem.Progress) error {
	b, err := r.Elections.Status(ctx, ballots.BallotQuestion{Ballot: of.Ballot}, p)
	if err != nil {
		return err
	}
	names := []string{byCard}
	for _, d := range b.Desks {
		name := r.label(d.Origin)
		if strings.EqualFold(of.Desk, name) || of.Desk == d.Origin.String() {
			return nil
		}
		names = append(names, name)
	}
	return problem.Refuse(problem.ClassUsage, "not-a-desk", "name one of these: "+strings.Join(names, ", "), "the ballot has no desk %q", record.Shorten(of.Desk))
}

// WriteVoters writes a list of voters as a table for a spreadsheet.
func WriteVoters(to io.Writer, voters []NamedVoter) error {
	t, err := sheet.New(to, "name", "number", "phone", "phone2", "email", "email2", "votes", "stands", "weight", "voter", "registration",
		"addr1", "addr2", "zip", "city", "terr", "country", "language")
	if err != nil {
		return err
	}
	for i := range voters {
		v, p := &voters[i], &vault.Person{}
		if v.Person != nil {
			p = v.Person
		}
		if err := t.Row(p.Name, p.Number, p.Phone, p.Phone2, p.Email, p.Email2, v.By, string(v.Stands), strconv.FormatInt(v.Weight, 10), v.VoterID, v.Reg.String(),
			p.Address, p.Address2, p.Zip, p.City, p.Territory, p.Country, p.Language); err != nil {
			return err
		}
	}
	return t.Flush()
}

// byCard is the voting method of voters without a desk.
const byCard = "card"

// byCommitment indexes the vault's entries by commitment.
func (r *Registry) byCommitment() (map[string]*vault.Entry, error) {
	entries := map[string]*vault.Entry{}
	if r.Vault == nil {
		return entries, nil
	}
	for e, err := range r.Vault.All() {
		if err != nil {
			return nil, err
		}
		for _, commit := range r.Vault.Commitments(&e) {
			entries[commit.String()] = &e
		}
	}
	return entries, nil
}

// searchVault returns the vault entries that match text, by commitment. An empty text matches all.
func (r *Registry) searchVault(text string) (map[string]*vault.Entry, error) {
	if text == "" {
		return r.byCommitment()
	}
	if r.Vault == nil {
		return nil, vault.ErrLocked
	}
	all, _, err := r.Vault.Search(text, "", vault.MaxFound)
	entries := make(map[string]*vault.Entry, len(all))
	for i := range all {
		for _, commit := range r.Vault.Commitments(&all[i]) {
			entries[commit.String()] = &all[i]
		}
	}
	return entries, err
}

// NameOf returns the name of the voter that an act concerns, or "" if it is unknown.
func (r *Registry) NameOf(a *ballots.Acted) string {
	if e := r.entryOf(a.Commit); e != nil {
		return e.Person.Name
	}
	return ""
}

// entryOf returns the vault entry with the given commitment, or nil if there is no such entry or no
// vault.
func (r *Registry) entryOf(commit string) *vault.Entry {
	of, err := ledger.ParseHash(commit)
	if r.Vault == nil || err != nil {
		return nil
	}
	e, err := r.Vault.ByCommitment(of)
	if err != nil {
		return nil
	}
	return &e
}

// Reissue is a request to replace a voter's card.
type Reissue struct {
	Ballot string
	Voter  string // a voter ID, a prefix of a registration's content ID, or a vault entry's ID, name or number
	Key    string // a public key that the voter generated; if empty, a new card is generated
	// InPerson revokes the voter's proxy.
	InPerson bool
	// Holder names the voter who gets the new card as a proxy, in the same way as Voter.
	Holder string
	DryRun bool
}

// Reissue replaces a voter's card. It calls keep with the new card before registering it; keep must
// store it durably, so that a registered card is never lost. If registration then fails, the card
// is useless. A dry run does not call keep.
func (r *Registry) Reissue(ctx context.Context, of Reissue, p problem.Progress, keep func(*cards.About, *cards.Voter) error) (*ballots.Acted, error) {
	b, err := r.Elections.Status(ctx, ballots.BallotQuestion{Ballot: of.Ballot}, p)
	if err != nil {
		return nil, err
	}
	about := r.about(b)
	voter, err := r.FindVoter(ctx, of.Ballot, of.Voter, p)
	if err != nil {
		return nil, err
	}
	card := cards.Voter{VoterID: voter.VoterID, Weight: voter.Weight}
	if voter.Person != nil {
		card.Person, card.Entry = *voter.Person, *voter.Entry
	}
	key := strings.ToLower(of.Key)
	if key == "" {
		card.Code = election.NewCode()
		key = about.CardKey(&card).String()
	} else if card.Key, err = election.ParseCardKey(key); err != nil {
		return nil, problem.Refuse(problem.ClassUsage, "bad-card", "the voter's computer shows it when the card is made", "%v", err).Try(problem.MakeCard)
	}
	act := ballots.Act{Action: election.ActionRegister, Ballot: about.ID.String(), DryRun: true, Register: &ballots.Registering{Card: key, Replaces: voter.Reg.String(), InPerson: of.InPerson}}
	if of.Holder != "" {
		holder, err := r.FindVoter(ctx, of.Ballot, of.Holder, p)
		if err != nil {
			return nil, err
		}
		act.Register.Proxy = holder.VoterID
	}
	plan, err := r.Elections.Act(ctx, act, p) // validate before saving a card
	if err != nil || of.DryRun {
		return plan, err
	}
	if err := r.verifyPage(ctx); err != nil {
		return nil, err
	}
	given := map[string]string{}
	if of.InPerson || of.Holder != "" {
		given[card.VoterID] = act.Register.Proxy
	}
	made := []cards.Voter{card}
	if err := r.sayProxies(ctx, b, made, given, p); err != nil {
		return nil, err
	}
	card = made[0]
	if err := keep(about, &card); err != nil {
		return nil, err
	}
	act.DryRun = false
	done, err := r.Elections.Act(ctx, act, p)
	if err == nil && !card.Code.IsZero() {
		done.Code, done.CardText = card.Code.Print(), about.Text(&card)
	}
	return done, err
}

// Register registers a person from the vault, to vote by "card" or at the named desk. It first
// calls keep with the card or letter, as in [Registry.Reissue]. A nil keep makes it a dry run.
func (r *Registry) Register(ctx context.Context, e *vault.Entry, by string, p problem.Progress, keep func(*cards.About, *cards.Voter) error) (*ballots.Acted, error) {
	b, err := r.Elections.Status(ctx, ballots.BallotQuestion{Ballot: e.Ballot}, p)
	if err != nil {
		return nil, err
	}
	about := r.about(b)
	card := cards.Voter{Person: e.Person, Entry: e.ID, VoterID: cmp.Or(e.Person.Voter, uuid.NewString()), Weight: 1}
	in := &ballots.Registering{VoterID: card.VoterID, Commit: e.Commitment(r.Genesis.Network()).String()}
	if by == byCard {
		card.Code = election.NewCode()
		in.Card = about.CardKey(&card).String()
	} else {
		at := slices.IndexFunc(b.Desks, func(d ballots.DeskStatus) bool { return r.label(d.Origin) == by })
		if at < 0 {
			return nil, problem.Refuse(problem.ClassUsage, "not-a-desk", "choose one of the list", "this is not a desk of the ballot")
		}
		card.Desk, in.Desk = by, b.Desks[at].Origin.String()
	}
	act := ballots.Act{Action: election.ActionRegister, Ballot: about.ID.String(), DryRun: true, Register: in}
	if plan, err := r.Elections.Act(ctx, act, p); err != nil || keep == nil { // validate before saving a card
		return plan, err
	}
	if err := keep(about, &card); err != nil {
		return nil, err
	}
	act.DryRun = false
	return r.Elections.Act(ctx, act, p)
}

// voterNamed looks up a voter as in [Reissue].
func (r *Registry) voterNamed(ctx context.Context, ballot, voter string, p problem.Progress) (found *NamedVoter, err error) {
	wanted := newNames([]string{voter})
	err = r.EachVoter(ctx, OfVoters{Ballot: ballot}, p, func(v *NamedVoter) {
		if wanted.matches(v) {
			found = new(*v)
		}
	})
	return found, errors.Join(err, wanted.check(ballot))
}

// names matches user-supplied identifiers against voters.
type names struct {
	wanted []string
	// found counts the voters that each name matched.
	found map[string]int
}

func newNames(wanted []string) *names {
	n := &names{found: map[string]int{}}
	for _, name := range wanted {
		if _, twice := n.found[name]; !twice {
			n.wanted, n.found[name] = append(n.wanted, name), 0
		}
	}
	return n
}

// matches reports whether any name is the voter's ID, their vault entry's ID, or a prefix of their
// registration's ID.
func (n *names) matches(v *NamedVoter) (yes bool) {
	reg := v.Reg.String()
	for _, name := range n.wanted {
		lower := strings.ToLower(name)
		byReg := len(lower) >= records.MinPrefix && strings.HasPrefix(reg, lower)
		byEntry := v.Entry != nil && v.Entry.String() == lower
		if v.VoterID == name || byReg || byEntry {
			n.found[name]++
			yes = true
		}
	}
	return yes
}

// check returns a refusal unless every name matched exactly one voter.
func (n *names) check(ballot string) error {
	for _, name := range n.wanted {
		switch n.found[name] {
		case 0:
			return problem.Refuse(problem.ClassNotFound, "not-registered", "a voter with a new card has a new ID; see who is registered", "no voter of the ballot has the ID %q", record.Shorten(name)).Try(problem.ListVoters, record.Shorten(ballot))
		case 1:
		default:
			return problem.Refuse(problem.ClassUsage, "ambiguous", "give the whole voter ID", "%q names %s", record.Shorten(name), problem.Plural(n.found[name], "voter", "voters"))
		}
	}
	return nil
}

// SlipOf returns the slip for a vote just cast at this node's desk, in the ballot's language.
func SlipOf(g *ledger.Genesis, done *ballots.Acted, now time.Time) *cards.SlipOf {
	s := &cards.SlipOf{Ballot: done.Ballot.Short(), Title: done.Ballot.Title, Test: done.Ballot.Test, Code: done.Slip, At: now.Format("2 January 2006, 15:04 -07:00"), Time: now,
		Language: locale.Spoken(done.Ballot.Language)}
	if done.Put != nil && done.Put.Origin != nil {
		s.Desk = g.Parties[*done.Put.Origin]
	}
	return s
}

// NameOrigins parses arguments of the form NAME=PEERID.
func NameOrigins(texts []string) (map[ledger.Origin]string, error) {
	names := map[ledger.Origin]string{}
	for _, text := range texts {
		at := strings.LastIndexByte(text, '=')
		name := vault.Clean(text[:max(at, 0)])
		if name == "" || len(name) > election.MaxLabel {
			return nil, problem.Refuse(problem.ClassUsage, "bad-name", "give it as \"Town hall=12D3KooW…\"", "%q names nobody", record.Shorten(text))
		}
		of, err := ledger.ParseOrigin(text[at+1:])
		if err != nil {
			return nil, problem.Refuse(problem.ClassUsage, "bad-name", "a node shows its own peer ID", "what follows %q is not a peer ID", record.Shorten(name)).Try(problem.ShowIdentity)
		}
		for other, is := range names {
			if strings.EqualFold(is, name) && other != of {
				return nil, problem.Refuse(problem.ClassUsage, "bad-name", "rename one of them", "the name %q is used twice", record.Shorten(name))
			}
		}
		names[of] = name
	}
	return names, nil
}
