package public

import (
	"cmp"
	"crypto/ed25519"
	"net/http"
	"slices"
	"strconv"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/node/frontend/web"
)

// Writer describes the node as the writer of its own log.
type Writer struct {
	Origin   ledger.Origin
	UpToDate bool // it does not expect to recover any of its entries from peers
	Paused   bool // it refuses votes for now, as it does while it waits for its peers after a restore
}

// witnessRoutes let a voter's browser check that the ledger still has their vote; see assets/witness.js.
// They need no pass, because a pass would identify the card. Outlines must not be cached: one from
// before a vote would look like a log that has lost it.
func (s *server) witnessRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /api/v1/logs/{network}/{origin}", Open: true, Audience: web.Anybody, Handle: s.sendOutline},
		{Pattern: "GET /api/v1/logs/{network}/{origin}/{block}", Open: true, Audience: web.Anybody, Handle: s.sendBlock},
		{Pattern: "GET /api/v1/restores", Open: true, Audience: web.Anybody, Shared: true, Handle: s.sendRestores},
	}
}

// currentNode returns the running node, also on the site of an earlier network.
func (s *server) currentNode() Node { return cmp.Or(s.after, s).node }

// logOutline is the answer about a log.
type logOutline struct {
	*tiles.Outline
	// Alone means that this node writes the log, and that no other party keeps a copy.
	Alone bool `json:"alone,omitempty"`
}

func (s *server) sendOutline(x *web.Exchange) error {
	origin, err := ledger.ParseOrigin(x.PathValue("origin"))
	if err != nil {
		return web.ErrNoPage
	}

	node := s.currentNode()
	writer := node.Writer() // before the log, which the node may be recovering
	own := origin == writer.Origin
	outline, err := node.Tiles().Outline(x.Context(), x.PathValue("network"), origin, own && writer.UpToDate)
	if err != nil {
		return err
	}
	return x.SendPublicJSON(logOutline{outline, own && node.Ledger().Genesis().OnlyWriter(origin)})
}

func (s *server) sendBlock(x *web.Exchange) error {
	origin, err := ledger.ParseOrigin(x.PathValue("origin"))
	if err != nil {
		return web.ErrNoPage
	}
	block, err := strconv.ParseUint(x.PathValue("block"), 10, 64)
	if err != nil {
		return web.ErrNoPage
	}

	leaves, err := s.currentNode().Tiles().Block(x.Context(), x.PathValue("network"), origin, block)
	if err != nil {
		return err
	}
	return x.SendPublicJSON(map[string][]byte{"leaves": leaves})
}

// restore says when a party's node was rolled back.
type restore struct {
	Origin ledger.Origin `json:"origin"`
	Time   time.Time     `json:"time"`
	From   time.Time     `json:"from,omitzero"` // no older entry was lost
}

// sendRestores responds with the restores that ballots or this node report, oldest first.
func (s *server) sendRestores(x *web.Exchange) error {
	node := s.currentNode()
	own, err := node.Restores()
	if err != nil {
		return err
	}
	all, err := node.Elections().List(x.Context(), ballots.ListBallots{Earlier: true}, nil)
	if err != nil {
		return err
	}

	rows := []restore{}
	add := func(r restore) {
		isSame := func(other restore) bool { // the notices in ballots have whole seconds
			return other.Origin == r.Origin && other.Time.Sub(r.Time).Abs() < time.Second
		}
		if !slices.ContainsFunc(rows, isSame) {
			rows = append(rows, r)
		}
	}
	for _, r := range own {
		add(restore{Origin: r.Origin, Time: r.Until, From: r.From})
	}
	for _, gap := range distinctGaps(all) {
		add(restore{Origin: gap.Party, Time: gap.Until, From: gap.From})
	}

	slices.SortFunc(rows, func(a, b restore) int { return a.Time.Compare(b.Time) })
	return x.SendJSON(web.Rows[restore]{Rows: rows})
}

// receiptRequest is the text that a card signs to get its receipts. Its public key is not enough,
// because other voters can read that.
const receiptRequest = "pyvnode/own-receipts/1\n"

var errNotOwnCard = &web.Refusal{Status: http.StatusForbidden, Reason: string(casting.RefusedSignature), Text: "refused.bad-signature"}

// sendOwnReceipt responds with the receipt of one of a card's statements, which the path names by its
// signature.
func (s *castingServer) sendOwnReceipt(x *web.Exchange) error {
	p, err := s.cardInPath(x)
	if err != nil {
		return err
	}
	sig, err := election.ParseSignature(x.URL.Query().Get("sig"))
	if err != nil || !ed25519.Verify(p.Registration.Card[:], []byte(receiptRequest), sig[:]) {
		return errNotOwnCard
	}

	i := slices.IndexFunc(p.Known, func(k casting.Known) bool {
		return k.Place != nil && k.Statement.Sig.String() == x.PathValue("statement")
	})
	if i < 0 {
		return web.ErrNoPage
	}
	raw, err := s.node.Tiles().ReceiptOf(x.Context(), p.Genesis.Network(), *p.Known[i].Place)
	if err != nil {
		return err
	}
	return x.SendJSON(map[string]string{"receipt": string(raw), "genesis": string(p.Genesis.Bytes())})
}
