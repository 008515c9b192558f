package ballotpage

import (
	"cmp"
	"embed"
	"errors"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/audience"
)

// Files holds the package's template parts.
//
//go:embed templates/*.html
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	// CastingPage returns the URL at which cards vote, or "".
	CastingPage() string
	// Visitors returns nil in a public network.
	Visitors() *audience.Gate
}

// Loader reads ballots and their voters as the request's user.
type Loader struct {
	*site.Site
	Node Node
}

// DeskNames names the desk of this node if the genesis document has no name for it.
func (l *Loader) DeskNames(x *web.Exchange) map[ledger.Origin]string {
	own, ok := l.Reader().Own()
	if !ok || l.Reader().Genesis().Parties[own] != "" {
		return nil
	}
	return map[ledger.Origin]string{own: x.Text("desk.title")}
}

// FromPath returns the ballot that the path names, for a page.
func (l *Loader) FromPath(x *web.Exchange, page string) (View, error) {
	return l.Named(x, page, x.PathValue("ballot"))
}

// Named returns the ballot with the given name or ID, for a page.
func (l *Loader) Named(x *web.Exchange, page, name string) (View, error) {
	s, err := l.Elections(x).Status(x.Context(), ballots.BallotQuestion{Ballot: name}, nil)
	if err != nil {
		return View{}, err
	}
	own, _ := l.Reader().InNetwork(x.Context(), s.Ended).Own() // the party's key at the time
	b := View{
		BallotStatus: s, Here: page, Officer: x.HasRole(users.Officer), Node: own, names: l.DeskNames(x),
		Desk: x.HasRole(users.Desk) && (len(s.Desks) > 0 || s.Sealed != nil),
	}
	err = b.ReadMeeting(x.Context(), l.Meetings(x))
	// Live updates also pass through here, so the names stay visible during a long debate.
	if err == nil && b.Officer && b.InSession() {
		l.Vault.Touch()
	}
	return b, err
}

// ClosingJobName names the job that closes a ballot.
func ClosingJobName(ballot record.ContentID) string { return "close " + ballot.String() }

// VotingPage returns the address of the voting page, or "" if there is none.
func (l *Loader) VotingPage() string {
	page := l.Node.CastingPage()
	if page == "" {
		return ""
	}
	return page + "/"
}

// CardFiles returns the directory that records how a ballot's cards were printed, given its ID before any amendment.
func (l *Loader) CardFiles(ballot record.ContentID) registry.CardFiles {
	return registry.CardFilesOf(l.Data, ballot)
}

// ResultPage returns the URL of a ballot's public page, or "" if this node serves none.
func (l *Loader) ResultPage(b View) string {
	base := l.Status().Public
	if base == "" {
		return ""
	}
	return base + "/" + cmp.Or(b.Language, "en") + "/elections/" + b.ID.String()
}

// ResultLink is like [Loader.ResultPage], but for the console's user, who has no card. In a private
// network it carries a pass for this ballot, so it is not the link to share.
func (l *Loader) ResultLink(x *web.Exchange, b View) string {
	page, gate := l.ResultPage(b), l.Node.Visitors()
	if page == "" || gate == nil {
		return page
	}
	subject, err := gate.Ballot(x.Context(), b.ID)
	if err != nil || subject == nil {
		// Without a pass, the page asks for a card or the member link.
		return page
	}
	return page + "?" + audience.PassParameter + "=" + gate.ProjectorPass(subject.ID, time.Now())
}

// ListJobName names the job that enters voters of a ballot.
func ListJobName(ballot record.ContentID) string { return "roll " + ballot.String() }

// Meetings returns the meetings service, acting as the request's user.
func (l *Loader) Meetings(x *web.Exchange) ballots.Meetings {
	return ballots.MeetingsOf(l.Elections(x))
}

// WithRegistry calls do with the registry of voters. It has their names if the vault is open.
func (l *Loader) WithRegistry(x *web.Exchange, do func(*registry.Registry) error) error {
	r := &registry.Registry{Elections: l.Elections(x), Genesis: l.Reader().Genesis(), Names: l.DeskNames(x), Commands: l.Commands}
	use := l.Vault.Use
	if x.IsQuiet() {
		use = l.Vault.UseInBackground
	}
	err := use(func(open *vault.Vault) error {
		r.Vault = open
		return r.NameVotersInError(x.Context(), x.PathValue("ballot"), do(r))
	})
	if r.Vault == nil && errors.Is(err, vault.ErrLocked) {
		return do(r)
	}
	return err
}
