package client_test

import (
	"context"
	"fmt"
	"log"

	"pyvnode/node/client"
)

// A program stores a JSON document, and proves it to somebody who knows only the network's ID.
func Example() {
	ctx := context.Background()
	c, err := client.New(nodeURL, token, networkID) // "pyvnode user add NAME --program" prints a token
	if err != nil {
		log.Fatal(err)
	}

	delivery := client.Record{Kind: "delivery", JSON: map[string]int{"crates": 12}}
	results, err := c.Put(ctx, []client.Record{delivery}, client.Confirmed)
	if err != nil {
		log.Fatal(err)
	}
	receipt, err := c.Receipt(ctx, results[0].ID)
	if err != nil {
		log.Fatal(err)
	}

	proven, err := client.Verify(receipt, networkID) // offline
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%s %s\n", proven.Kind, proven.JSON)
	// Output: delivery {"crates":12}
}
