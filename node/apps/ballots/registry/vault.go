package registry

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/core/original/desktop"
	"pyvnode/node/core/records"
)

// VaultEntry is a vault entry as shown to authorised users. It omits the salt, which stays in the
// vault until the entry is revealed.
type VaultEntry struct {
	ID     uuid.UUID    `json:"id"`
	Ballot string       `json:"ballot,omitempty"`
	Commit ledger.Hash  `json:"commit"`
	Person vault.Person `json:"person"`
}

// Kept holds a stored vault entry's ID and its publishable commitment. Status is "stored", or
// "held" if the entry already existed.
type Kept struct {
	Status string      `json:"status"`
	ID     uuid.UUID   `json:"id"`
	Commit ledger.Hash `json:"commit"`
}

// CreateVault makes the vault of a data directory that holds a ledger.
func CreateVault(ctx context.Context, data string, key vault.Key) error {
	g, err := records.OwnGenesis(data)
	if err != nil {
		return err
	}
	return vault.Create(ctx, data, g.Network(), key)
}

// OpenVault opens the vault of a data directory that holds a ledger.
func OpenVault(ctx context.Context, data string, key vault.Key) (*vault.Vault, error) {
	g, err := records.OwnGenesis(data)
	if err != nil {
		return nil, err
	}
	v, err := vault.Open(ctx, data, g.Network(), key)
	if err != nil {
		return nil, err
	}

	_ = VerifyLostNames(data, v) // if this fails, the report still presumes that the names are missing
	return v, nil
}

// VerifyLostNames removes the records whose details are in the vault from the open restore report.
func VerifyLostNames(data string, v *vault.Vault) error {
	return health.VerifyLostNames(data, func(commit ledger.Hash) bool {
		_, err := v.ByCommitment(commit)
		return err != nil
	})
}

// VaultEntryOf returns an entry of a vault.
func VaultEntryOf(v *vault.Vault, e vault.Entry) VaultEntry {
	return VaultEntry{e.ID, e.Ballot, e.Commitment(v.Network()), e.Person}
}

// maxPersonLine is how long a line with a person may be, in bytes.
const maxPersonLine = 64 << 10

// ReadPeople parses one batch of people for a vault, from JSON Lines or the original server's
// voters.pydb. Errors give the position but never quote the input.
func ReadPeople(in io.Reader) ([]vault.Person, error) {
	buffered := bufio.NewReader(in)
	if start, _ := buffered.Peek(len(chainStart)); desktop.Is(start) {
		return readOriginalVoters(buffered)
	}
	var people []vault.Person
	lines := bufio.NewScanner(buffered)
	lines.Buffer(nil, maxPersonLine)
	n := 0
	for n = 1; lines.Scan(); n++ {
		line := lines.Bytes()
		if n == 1 {
			line = record.TrimMark(line)
		}
		if strings.TrimSpace(string(line)) == "" {
			continue
		}
		p, err := vault.ParsePerson(line)
		if err != nil {
			return nil, &PersonError{n, err}
		}
		if len(people) == vault.MaxBatch {
			return nil, &PersonError{n, fmt.Errorf("more than %d people at once", vault.MaxBatch)}
		}
		people = append(people, p)
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return nil, &PersonError{n, fmt.Errorf("it is longer than %d bytes", maxPersonLine)}
	}
	if lines.Err() == nil && len(people) == 0 {
		return nil, &PersonError{n, errors.New("it lists no people")}
	}
	return people, lines.Err()
}

// PersonError reports a line that is not a valid person.
type PersonError struct {
	Line int
	Err  error
}

func (e *PersonError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }

// Unwrap returns the underlying error.
func (e *PersonError) Unwrap() error { return e.Err }

// Explain implements [problem.Explained].
func (e *PersonError) Explain() *problem.Problem {
	return problem.Because(problem.ClassUsage, "bad-person", "")
}

// PutPeople atomically adds people to a vault under random IDs, optionally for a ballot. A person
// already stored with the same data keeps their entry.
func PutPeople(ctx context.Context, v *vault.Vault, ballot string, people []vault.Person) ([]Kept, error) {
	entered, err := v.Enter(ctx, ballot, people...)
	kept := make([]Kept, len(entered))
	for i, e := range entered {
		kept[i] = Kept{"held", e.ID, e.Commitment(v.Network())}
		if e.New {
			kept[i].Status = "stored"
		}
	}
	return kept, err
}

// KeptUnder returns the ID under which the vault stores a ballot's people: its ID before any
// amendment. Any other argument, such as a book's ID, is returned unchanged.
func KeptUnder(ctx context.Context, e ballots.Elections, ballot string) string {
	if s, err := e.Status(ctx, ballots.BallotQuestion{Ballot: ballot}, nil); err == nil {
		return s.First().String()
	}
	return ballot
}

// Verified is the content of a verified revelation.
type Verified struct {
	Status  string       `json:"status"`
	Network ledger.Hash  `json:"network"`
	ID      uuid.UUID    `json:"id"`
	Commit  ledger.Hash  `json:"commit"`
	Person  vault.Person `json:"person"`
}

// RevelationError reports an invalid or mismatched revelation.
type RevelationError struct{ Err error }

func (e *RevelationError) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e *RevelationError) Unwrap() error { return e.Err }

// Explain implements [problem.Explained].
func (e *RevelationError) Explain() *problem.Problem {
	if errors.Is(e.Err, vault.ErrMismatch) {
		return problem.Because(problem.ClassBad, "commitment-mismatch", "it was changed, or belongs to somebody else; ask for it again")
	}
	return problem.Because(problem.ClassBad, "bad-revelation", "ask whoever sent it to make the file again").Try(problem.RevealPerson)
}

// VerifyRevelation parses a revelation and checks it against the published commitment. If published
// is nil, the caller must compare the commitment.
func VerifyRevelation(in io.Reader, published *ledger.Hash) (Verified, error) {
	raw, err := io.ReadAll(io.LimitReader(in, vault.MaxRevelation+1))
	if err != nil {
		return Verified{}, err
	}
	r, err := vault.ParseRevelation(raw)
	if err != nil {
		return Verified{}, &RevelationError{err}
	}
	if published != nil && *published != r.Commit {
		return Verified{}, &RevelationError{fmt.Errorf("%w: it is of the commitment %s, not of %s", vault.ErrMismatch, r.Commit.Beside(*published), published.Beside(r.Commit))}
	}
	return Verified{"verified", r.Network, r.ID, r.Commit, r.Person}, nil
}
