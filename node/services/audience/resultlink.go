package audience

import (
	"context"
	"crypto/hmac"
	"encoding/hex"
	"fmt"

	"pyvnode/ledger/record"
	"pyvnode/node/core/readers"
)

// A result link opens the totals and caveats of one vote or meeting, at the node that emailed it. Emails
// get forwarded, so its secret is not a pass: [Gate.Visitor] never accepts it.

// resultSecretSize is the length of a result link's secret in bytes.
const resultSecretSize = 16

// ResultPath returns the path of a ballot's result link below a language of the public pages. The secret
// follows as the fragment.
func ResultPath(ballot record.ContentID) string { return "/results/" + ballot.String() }

// ResultSecret returns the secret of a ballot's result link. It derives from the salt of this party's
// member link, so that making or replacing that link ends all result links.
func (g *Gate) ResultSecret(ctx context.Context, ballot record.ContentID) (string, error) {
	state, err := g.Access.State(ctx)
	if err != nil {
		return "", fmt.Errorf("derive the result link: %w", err)
	}
	return g.resultSecret(state, ballot), nil
}

func (g *Gate) resultSecret(state *readers.State, ballot record.ContentID) string {
	mac := g.mac("result link\n" + ballot.String() + "\n" + state.Salts[g.Node])
	return hex.EncodeToString(mac[:resultSecretSize])
}

// IsResultSecretCut reports whether a secret is too short to be that of any result link.
func IsResultSecretCut(secret string) bool { return len(secret) < hex.EncodedLen(resultSecretSize) }

// OpensResult reports whether a secret is that of a ballot's current result link. It returns [ErrSuspended]
// while member links are suspended, because a restore may have undone a replacement.
func (g *Gate) OpensResult(ctx context.Context, ballot record.ContentID, secret string) (bool, error) {
	if g.Suspended() != readers.SuspendNone {
		return false, ErrSuspended
	}
	state, err := g.Access.State(ctx)
	if err != nil {
		return false, fmt.Errorf("check the result link: %w", err)
	}

	// Mail programs can take the punctuation after a link for a part of it.
	secret = secret[:min(len(secret), hex.EncodedLen(resultSecretSize))]
	return state.IsParty(g.Node) && hmac.Equal([]byte(secret), []byte(g.resultSecret(state, ballot))), nil
}
