package public

import (
	"encoding/json"
	"os"
	"reflect"
	"testing"
)

// existenceScript checks a case of sightings.json with the page's script. It returns the reason and
// the existence in JSON, and the number of flipped bits that it refused and accepted.
const existenceScript = `async ({ genesis, receipt, flip }) => {
  const file = unwrapReceipt(utf8(receipt));
  const proven = await checkReceiptFile(file, utf8(genesis)).catch((wrong) => wrong);
  if (proven instanceof Wrong) return JSON.stringify({ reason: proven.reason });

  const flips = (text) => Array.from({ length: 8 * unbase64(text).length }, (_, bit) =>
    base64(unbase64(text).map((byte, i) => (i === bit >> 3 ? byte ^ (1 << bit % 8) : byte))));
  const flipped = (flip ? file.sightings : []).flatMap(({ path = [], ...headers }) => [
    ...Object.entries(headers).flatMap(([name, text]) => flips(text).map((other) => ({ ...headers, path, [name]: other }))),
    ...path.flatMap((text, i) => flips(text).map((other) => ({ ...headers, path: path.with(i, other) }))),
  ]);
  let [refused, accepted] = [0, 0];
  for (const sighting of flipped) await checkSightings([sighting], proven, proven.genesis).then(() => accepted++, () => refused++);

  const { second, parties, sighted, notShown } = proven.existence;
  const name = (origin) => proven.genesis.parties.get(origin);
  return JSON.stringify({ refused, accepted, existence: {
    by: endOfSecond(second) ?? '',
    parties: parties.map(name),
    seen: sighted.map((clock) => name(clock.origin) + ' ' + (endOfSecond(clock.second) ?? '')),
    not_shown: notShown.map(name),
  } });
}`

// TestVerifierSightings checks that the page finds the same times in receipts as the other verifiers.
func TestVerifierSightings(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	type vector struct {
		judged
		Existence map[string]any `json:"existence"`
		Flip      bool           `json:"flip"`
	}
	var vectors struct {
		Genesis string
		Cases   []vector
	}
	raw, err := os.ReadFile("../../../../ledger/proof/testdata/sightings.json")
	must(t, err)
	must(t, json.Unmarshal(raw, &vectors))
	for i := range vectors.Cases {
		if c := &vectors.Cases[i]; c.Genesis == "" {
			c.Genesis = vectors.Genesis
		}
	}

	for i, answer := range inScript(t, "", existenceScript, vectors.Cases) {
		var got struct {
			Reason            string
			Existence         map[string]any
			Refused, Accepted int
		}
		must(t, json.Unmarshal([]byte(answer), &got))

		want := vectors.Cases[i]
		if got.Reason != want.Reason || !reflect.DeepEqual(got.Existence, want.Existence) {
			t.Errorf("%s: the page says %s, want %q and %v", want.Name, answer, want.Reason, want.Existence)
		}
		if want.Flip && (got.Accepted > 0 || got.Refused == 0) {
			t.Errorf("%s: the page accepts %d flipped bits, and refuses %d", want.Name, got.Accepted, got.Refused)
		}
	}
}
