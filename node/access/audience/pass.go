package audience

import (
	"context"
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/ballots/casting"
	"pyvnode/node/problem"
)

const (
	challengeLife = 5 * time.Minute
	// PassLife is the longest time for which a visitor's pass is valid.
	PassLife      = 12 * time.Hour
	projectorLife = 48 * time.Hour
	// passStep rounds a pass's expiry down. Passes for one subject are then identical, so they identify
	// nobody, and a relay can merge the long polls that carry them.
	passStep = 6 * time.Hour

	loginDomain = "pyvnode/login/1\n"
)

// The kinds of tokens. A token has the form KIND.SCOPE.EXPIRY.MAC.
const (
	challengeToken = "challenge" // the scope is the serving node
	subjectToken   = "subject"   // the scope is the subject's ID
	linkToken      = "link"      // the scope is the link's public key
)

func (g *Gate) token(kind, scope string, expires time.Time) string {
	text := fmt.Sprintf("%s.%s.%d", kind, scope, expires.Unix())
	mac := hmac.New(sha256.New, g.Secret)
	mac.Write([]byte(text))
	return text + "." + hex.EncodeToString(mac.Sum(nil)[:16])
}

// parseToken returns empty strings unless this node issued the token and it has not expired.
func (g *Gate) parseToken(token string, now time.Time) (kind, scope string) {
	parts := strings.SplitN(token, ".", 4)
	if len(parts) != 4 {
		return "", ""
	}
	expires, err := strconv.ParseInt(parts[2], 10, 64)
	if err != nil || expires <= now.Unix() || !hmac.Equal([]byte(token), []byte(g.token(parts[0], parts[1], time.Unix(expires, 0)))) {
		return "", ""
	}
	return parts[0], parts[1]
}

// Challenge returns the text that a visitor signs to log in at this node.
func (g *Gate) Challenge(now time.Time) string {
	return g.token(challengeToken, g.Node.String(), now.Add(challengeLife))
}

// Login proves that a visitor holds a card or a member link.
type Login struct {
	Ballot    *record.ContentID `json:"ballot,omitempty"` // nil for a member link
	Challenge string            `json:"challenge"`
	Key       election.CardKey  `json:"key"`
	Sig       string            `json:"sig"` // in hex
}

// NewLogin answers a challenge.
func NewLogin(challenge string, key ed25519.PrivateKey, ballot *record.ContentID) Login {
	sig := ed25519.Sign(key, []byte(loginDomain+challenge))
	return Login{Ballot: ballot, Challenge: challenge, Key: election.CardKeyOf(key), Sig: hex.EncodeToString(sig)}
}

// LogIn verifies a login, and returns a pass and its scope.
func (g *Gate) LogIn(ctx context.Context, l Login, now time.Time) (pass, scope string, err error) {
	kind, _ := g.parseToken(l.Challenge, now)
	sig, err := hex.DecodeString(l.Sig)
	if err != nil || kind != challengeToken || !ed25519.Verify(l.Key[:], []byte(loginDomain+l.Challenge), sig) {
		return "", "", refusal(casting.RefusedSignature, "the signature does not answer a current challenge of this node")
	}
	expires := now.Add(PassLife).Truncate(passStep)
	if l.Ballot == nil {
		if !g.hasLink(ctx, l.Key) {
			return "", "", problem.Refuse(problem.ClassDenied, "unknown-link", "ask your organisation for the current one",
				"the member link was replaced, or belongs to another network")
		}
		return g.token(linkToken, l.Key.String(), expires), l.Key.String(), nil
	}
	s, err := g.Ballot(ctx, *l.Ballot)
	if err != nil {
		return "", "", err
	}
	if err := s.checkCard(ctx, &l.Key); err != nil {
		return "", "", err
	}
	return g.token(subjectToken, s.ID.String(), expires), s.ID.String(), nil
}

// ProjectorPass returns a pass for a meeting, given by its first ID, for a screen that has no card.
func (g *Gate) ProjectorPass(meeting record.ContentID, now time.Time) string {
	return g.token(subjectToken, meeting.String(), now.Add(projectorLife).Truncate(passStep))
}

// Visitor holds a request's valid passes. The zero value is a stranger.
type Visitor struct {
	Passes   []string
	link     string
	subjects map[string]string // passes by scope
}

// Visitor verifies passes, and skips the invalid ones. A link's passes end when it is replaced.
func (g *Gate) Visitor(ctx context.Context, passes []string, now time.Time) Visitor {
	v := Visitor{subjects: map[string]string{}}
	for _, pass := range passes {
		switch kind, scope := g.parseToken(pass, now); kind {
		case subjectToken:
			v.subjects[scope] = pass
			v.Passes = append(v.Passes, pass)
		case linkToken:
			if key, err := election.ParseCardKey(scope); err == nil && g.hasLink(ctx, key) {
				return Visitor{Passes: []string{pass}, link: pass}
			}
		}
	}
	return v
}

// IsMember reports whether the visitor has a member link.
func (v Visitor) IsMember() bool { return v.link != "" }

// PassFor returns the visitor's pass that opens a subject, or "". The subject may be nil.
func (v Visitor) PassFor(s *Subject) string {
	if v.IsMember() || s == nil {
		return v.link
	}
	return v.subjects[s.ID.String()]
}

// Reads reports whether the visitor may read a subject, which may be nil.
func (v Visitor) Reads(s *Subject) bool { return s != nil && s.Everyone || v.PassFor(s) != "" }
