package audience

import (
	"context"
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/casting"
)

const (
	challengeLife = 5 * time.Minute
	// PassLife is the longest time for which a visitor's pass is valid.
	PassLife      = 12 * time.Hour
	projectorLife = 48 * time.Hour
	// passStep rounds a pass's expiry down. Shared passes for one subject are then identical, so a
	// relay can merge the long polls that carry them.
	passStep = 6 * time.Hour

	nonceSize   = 16 // bytes
	loginDomain = "pyvnode/login/1\n"
)

// The kinds of tokens. A token has the form KIND.SCOPE.EXPIRY.MAC.
const (
	challengeToken = "challenge" // the scope is the serving node
	subjectToken   = "subject"   // the scope is the subject's ID
	linkToken      = "link"      // the scope is the link's public key
	cardToken      = "card"      // the scope is the subject's ID and the encrypted card
	// A roll token is shared by all cards of a subject. It ends when the office revokes any of them,
	// and the others then get a new one with their card token.
	rollToken = "roll"
)

type token struct {
	kind, scope string
	expires     time.Time
}

func (g *Gate) mac(text string) []byte {
	mac := hmac.New(sha256.New, g.Secret)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

func (g *Gate) sign(t token) string {
	text := fmt.Sprintf("%s.%s.%d", t.kind, t.scope, t.expires.Unix())
	return text + "." + hex.EncodeToString(g.mac(text)[:16])
}

// parseToken returns the zero token unless this node issued it and it has not expired.
func (g *Gate) parseToken(text string, now time.Time) token {
	parts := strings.SplitN(text, ".", 4)
	if len(parts) != 4 {
		return token{}
	}
	expires, err := strconv.ParseInt(parts[2], 10, 64)
	t := token{parts[0], parts[1], time.Unix(expires, 0)}
	if err != nil || expires <= now.Unix() || !hmac.Equal([]byte(text), []byte(g.sign(t))) {
		return token{}
	}
	return t
}

// Challenge returns the text that a visitor signs to log in at this node.
func (g *Gate) Challenge(now time.Time) string {
	return g.sign(token{challengeToken, g.Node.String(), now.Add(challengeLife)})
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
	kind := g.parseToken(l.Challenge, now).kind
	sig, err := hex.DecodeString(l.Sig)
	if err != nil || kind != challengeToken || !ed25519.Verify(l.Key[:], []byte(loginDomain+l.Challenge), sig) {
		return "", "", refusal(casting.RefusedSignature, "the signature does not answer a current challenge of this node")
	}
	expires := now.Add(PassLife).Truncate(passStep)
	if l.Ballot == nil {
		if err := g.checkLink(ctx, l.Key); err != nil {
			return "", "", err
		}
		return g.sign(token{linkToken, l.Key.String(), expires}), l.Key.String(), nil
	}
	s, err := g.Ballot(ctx, *l.Ballot)
	if err != nil {
		return "", "", err
	}
	if err := g.checkCard(ctx, s, &l.Key); err != nil {
		return "", "", err
	}
	return g.sign(token{cardToken, s.ID.String() + "-" + g.encryptCard(l.Key), expires}), s.ID.String(), nil
}

// ProjectorPass returns a pass for a meeting, given by its first ID, for a screen that has no card.
func (g *Gate) ProjectorPass(meeting record.ContentID, now time.Time) string {
	return g.sign(token{subjectToken, meeting.String(), now.Add(projectorLife).Truncate(passStep)})
}

// cardCipher returns the key stream that hides the card in a pass, since a card's public key leads
// to its recorded vote. The token's MAC authenticates the result.
func (g *Gate) cardCipher(nonce []byte) []byte { return g.mac("card in a pass\n" + string(nonce)) }

func (g *Gate) encryptCard(card election.CardKey) string {
	nonce := make([]byte, nonceSize)
	_, _ = rand.Read(nonce) // never fails
	subtle.XORBytes(card[:], card[:], g.cardCipher(nonce))
	return hex.EncodeToString(append(nonce, card[:]...))
}

// decryptCard returns the zero key if text is malformed.
func (g *Gate) decryptCard(text string) (card election.CardKey) {
	if raw, err := hex.DecodeString(text); err == nil && len(raw) == nonceSize+len(card) {
		subtle.XORBytes(card[:], raw[nonceSize:], g.cardCipher(raw[:nonceSize]))
	}
	return card
}
