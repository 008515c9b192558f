package registry

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/original/desktop"
)

// ToOriginal holds the options for exporting one desk to the original server's desktop programs.
type ToOriginal struct {
	Ballot string
	Desk   string // a peer ID; empty or "this" for this node
	Dir    string
	Force  bool // overwrite existing files
	// Vault, if not nil, supplies names for the desk clerk's list, and for voters.pydb if the
	// ballot allows votes to publish them.
	Vault *vault.Vault
}

// NamesFile is the file that maps voters' numbers to names.
const NamesFile = "names.csv"

// ForOriginal describes an export for the original server's desktop programs.
type ForOriginal struct {
	ballots.BallotName
	Desk   ledger.Origin `json:"desk"`
	Voters int           `json:"voters"`
	Named  int           `json:"named"` // voters found in the vault
	// NoUUID lists the voter IDs that are not UUIDs. pyvvote rejects those voters.
	NoUUID []string `json:"no_uuid"`
	Files  []string `json:"files"`
}

// ExportToOriginal writes ballots.pydb and voters.pydb for one desk. With them, the original
// server's pyvvote creates votes that the desk's node accepts. The votes contain no personal data
// unless the ballot allows it.
func ExportToOriginal(ctx context.Context, e ballots.Elections, o ToOriginal, p problem.Progress) (*ForOriginal, error) {
	if err := ballots.Vacant(o.Force, o.Dir, desktop.BallotsFile, desktop.VotersFile, NamesFile); err != nil {
		return nil, err
	}
	b, err := e.Status(ctx, ballots.BallotQuestion{Ballot: o.Ballot}, p)
	if err != nil {
		return nil, err
	}
	out := &ForOriginal{BallotName: b.BallotName, NoUUID: []string{}, Files: []string{}}
	d := b.Definition
	switch {
	case !d.Original:
		return nil, problem.Refuse(problem.ClassFailure, "not-for-originals", "this is decided when a ballot is defined", "ballot %q takes no votes of the original server's programs", b.Title).Try(problem.DefineBallot)
	case len(d.Questions) != 1 || len(d.Questions[0].Options) > desktop.MaxOptions:
		return nil, problem.Refuse(problem.ClassFailure, "not-for-originals", "its voters can vote by card, or at a desk",
			"the original server's programs know ballots of one question with at most %d options, and ballot %q is not one", desktop.MaxOptions, b.Title).
			Try(problem.CastVote, b.Short())
	}
	if out.Desk, err = b.DeskOf(o.Desk); err != nil {
		return nil, err
	}
	all, err := ballots.Participation(ctx, e, ballots.BallotQuestion{Ballot: b.ID.String()}, p)
	if err != nil {
		return nil, err
	}
	voters, names, err := out.ofDesk(all, o.Vault, d.Personal)
	if err != nil {
		return nil, err
	}
	site := uuid.NewSHA1(uuid.NameSpaceOID, []byte(out.Desk.String()))
	w := desktop.Writer{Dir: o.Dir, Site: site, Force: o.Force, Now: time.Now()}
	ballot := desktop.NewBallot{Title: b.Title, UUID: b.UUID, Opens: d.Opens, Notes: d.Questions[0].Text}
	for _, option := range d.Questions[0].Options {
		ballot.Labels = append(ballot.Labels, option.Label)
	}
	if err := w.Ballots(ctx, ballot); err != nil {
		return nil, err
	}
	out.Files = append(out.Files, filepath.Join(o.Dir, desktop.BallotsFile))
	err = w.Voters(ctx, voters, func(done int) {
		p.Tell(problem.Work{What: "writing voters", Unit: "voters", Done: uint64(done), Total: uint64(len(voters))})
	})
	if err != nil {
		return nil, err
	}
	out.Files = append(out.Files, filepath.Join(o.Dir, desktop.VotersFile))
	if o.Vault == nil {
		return out, nil
	}
	path := filepath.Join(o.Dir, NamesFile)
	out.Files = append(out.Files, path)
	return out, ballots.WritePrivate(path, o.Force, func(to io.Writer) error { return writeNames(to, names) })
}

// personAtDesk is a voter with their identity.
type personAtDesk struct {
	number string
	voter  string
	vault.Person
}

// ofDesk returns the desk's voters, and the identities of those found in the vault.
func (out *ForOriginal) ofDesk(all []ballots.Participant, v *vault.Vault, personal bool) (voters []desktop.Voter, names []personAtDesk, err error) {
	for i := range all {
		p := &all[i]
		if p.Desk == nil || *p.Desk != out.Desk || p.Took == ballots.TookWithdrawn {
			continue
		}
		voter := desktop.Voter{ID: p.VoterID}
		if _, err := uuid.Parse(p.VoterID); err != nil {
			out.NoUUID = append(out.NoUUID, p.VoterID)
		}
		commit, bad := ledger.ParseHash(p.Commit)
		if v != nil && bad == nil {
			entry, err := v.ByCommitment(commit)
			switch {
			case errors.Is(err, vault.ErrNoEntry):
			case err != nil:
				return nil, nil, err
			default:
				out.Named++
				names = append(names, personAtDesk{desktop.Number(p.VoterID), p.VoterID, entry.Person})
				if personal {
					voter.Person = &entry.Person
				}
			}
		}
		voters = append(voters, voter)
	}
	out.Voters = len(voters)
	desktop.Sort(voters)
	slices.SortStableFunc(names, func(a, b personAtDesk) int { return strings.Compare(vault.Fold(a.Name), vault.Fold(b.Name)) })
	return voters, names, nil
}

// writeNames writes the list in which the desk clerk looks up a voter's number.
func writeNames(to io.Writer, names []personAtDesk) error {
	w, err := sheet.New(to, "name", "date of birth", "number of the voter", "address", "city", "member", "voter id")
	if err != nil {
		return err
	}
	for i := range names {
		n := &names[i]
		if err := w.Row(n.Name, n.Born, n.number, n.Address, n.City, n.Number, n.voter); err != nil {
			return err
		}
	}
	return w.Flush()
}
