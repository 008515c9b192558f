package ledger_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"fmt"
	"log"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// A party signs a record into its log. Anybody who has the genesis document can check the entry.
func Example() {
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		log.Fatal(err)
	}
	genesis, err := ledger.NewGenesis(ledger.GenesisDoc{
		Format:  ledger.GenesisFormat,
		Name:    "village",
		Nonce:   make([]byte, 16), // random in a real network
		Members: []ledger.Origin{ledger.OriginOf(key)},
		MaxHops: 1,
	})
	if err != nil {
		log.Fatal(err)
	}

	gift, err := record.New(new(record.Dict).Set(record.Text("amount"), record.Text("GBP 500")), time.Now(), rand.Reader)
	if err != nil {
		log.Fatal(err)
	}
	if err := (record.Minter{}).Mint(context.Background(), gift); err != nil {
		log.Fatal(err)
	}
	packed, err := gift.Normal()
	if err != nil {
		log.Fatal(err)
	}

	checker := ledger.Checker{Genesis: genesis}
	draft, err := checker.Draft("charity", packed)
	if err != nil {
		log.Fatal(err)
	}
	own := ledger.Log{Origin: ledger.OriginOf(key)}
	entry, err := own.Sign(genesis, key, draft, nil, time.Now().UnixMilli(), nil)
	if err != nil {
		log.Fatal(err)
	}

	_, err = checker.Check(entry)
	fmt.Println("valid:", err == nil && entry.VerifySignature())

	entry.Record = bytes.Replace(entry.Record, []byte("GBP 500"), []byte("GBP 050"), 1)
	_, err = checker.Check(entry)
	fmt.Println("valid after a change:", err == nil)
	// Output:
	// valid: true
	// valid after a change: false
}
