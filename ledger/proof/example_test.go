package proof_test

import (
	"encoding/json"
	"fmt"
	"log"
	"os"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
)

// A ledger receipt is verified offline, with only the network's genesis document. Both come from the
// published test vectors here.
func ExampleReceipt_Verify() {
	file, err := os.ReadFile("testdata/receipts.json")
	if err != nil {
		log.Fatal(err)
	}
	var vectors struct {
		Genesis string
		Cases   []struct{ Receipt string }
	}
	if err := json.Unmarshal(file, &vectors); err != nil {
		log.Fatal(err)
	}

	genesis, err := ledger.ParseGenesis([]byte(vectors.Genesis))
	if err != nil {
		log.Fatal(err)
	}
	receipt, err := proof.ParseReceipt([]byte(vectors.Cases[0].Receipt))
	if err != nil {
		log.Fatal(err)
	}
	proven, err := receipt.Verify(genesis)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("entry %d of a log of %d, in %q\n", proven.Entry.Header.Seq, proven.Checkpoint.Size, genesis.Name)
	// Output: entry 2 of a log of 4, in "test network"
}
