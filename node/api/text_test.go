package api_test

import (
	"errors"
	"io/fs"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/api"
	"pyvnode/node/nodetest"
)

func TestFormatting(t *testing.T) {
	equal(t, api.Percent(2, 3), "66.7 %")
	equal(t, api.Tenths(9999, 10000), 999)
	equal(t, api.Plural(2, "vote", "votes"), "2 votes")
	equal(t, api.PluralWord(1, "vote", "votes"), "vote")
	equal(t, api.Replaceable(2), "a vote can be replaced 2 times")
	equal(t, api.Span(72*time.Hour), "3 days")

	now := ledgertest.Start.Add(time.Minute)
	equal(t, api.Lasting(livecount.Since{At: ledgertest.Start}, now), "for 1m0s")

	desk := ledgertest.Origin("bob")
	awaited := &livetally.Awaited{Since: ledgertest.Start, Shuts: []ledger.Origin{desk}}
	contains(t, api.AwaitedText(awaited, ledger.Parties{desk: "North"}, now), "North")
}

func TestParsing(t *testing.T) {
	origin := ledgertest.Origin("alice")
	equal(t, must(api.ParseMoment("2026-11-22", true)), time.Date(2026, 11, 23, 0, 0, 0, 0, time.UTC))
	equal(t, must(api.ParseReference(origin.String()+"/7")).Place, &store.Ref{Origin: origin, Seq: 7})
	equal(t, must(api.NameOrigins([]string{"Town hall=" + origin.String()}))[origin], "Town hall")
	equal(t, api.PeerOf("/ip4/127.0.0.1/tcp/1/p2p/"+origin.String()).ID, origin.PeerID())
	equal(t, api.PeerOf("ledger.entries"), nil)
}

func TestErrors(t *testing.T) {
	nodetest.Must(t, api.CheckForm([]byte("{}")))
	zipped := api.CheckForm([]byte("PK\x03\x04"))
	failsWith(t, zipped, "not-text")
	equal(t, api.Why(zipped), "not-text: "+zipped.Error())
	equal(t, api.OfSource("votes.zip", zipped).Error(), "votes.zip: "+zipped.Error())

	equal(t, api.MessageOf(errors.Join(errors.New("first"), errors.New("second"))), "first; second")
	equal(t, api.Empty(api.ClassBad, "votes.csv", "no rows").Message, "votes.csv: no rows")
	failsWith(t, api.MissingLedger("data", fs.ErrNotExist), "no-ledger")

	nodetest.Must(t, api.WarningsError(nil))
	failsWith(t, api.WarningsError([]api.Warning{{Reason: "no-peers"}}), "warnings")
}
