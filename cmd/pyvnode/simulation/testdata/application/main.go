// Application writes, follows and proves records as a user's program would. The simulation builds it in
// a module of its own, and disturbs the nodes meanwhile.
//
// It reads one order per line, and prints a line when the order is under way and another when it is done.
// At the end of its input, it waits for the follower, checks receipts and the histories of keys, and
// prints its figures.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"pyvnode/node/client"
)

const (
	writers    = 4
	minBatches = 40 // in each order
	retryPause = 100 * time.Millisecond
)

// order asks to write records through any of the nodes, spread over some time.
type order struct {
	Tokens  map[string]string // by URL
	Records int
	Over    time.Duration
}

type delivery struct {
	Number int  `json:"number"`
	Intact bool `json:"intact"`
}

type application struct {
	network string
	kind    string
	began   time.Time

	nodes    atomic.Pointer[[]*client.Client]
	retries  atomic.Int64
	followed sync.Map // content IDs by number

	results []client.Result // by number
	samples []int           // one number from each batch
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() { // NETWORK KIND
	ctx := context.Background()
	a := &application{network: os.Args[1], kind: os.Args[2], began: time.Now()}
	startFollower := sync.OnceFunc(func() { go a.follow(ctx) })

	for orders := json.NewDecoder(os.Stdin); orders.More(); {
		var o order
		if err := orders.Decode(&o); err != nil {
			log.Fatal(err)
		}
		var nodes []*client.Client
		for url, token := range o.Tokens {
			nodes = append(nodes, must(client.New(url, token, a.network)))
		}
		a.nodes.Store(&nodes)
		startFollower()
		a.write(ctx, o)
		fmt.Println("done")
	}

	a.awaitFollower()
	for _, n := range a.samples {
		a.checkReceipt(ctx, n)
		a.checkHistory(ctx, n)
	}
	fmt.Printf("%d records confirmed and followed, %d receipts verified, %d requests retried\n",
		len(a.results), len(a.samples), a.retries.Load())
}

// retry calls do with random nodes until it succeeds.
func (a *application) retry(do func(*client.Client) error) {
	for {
		nodes := *a.nodes.Load()
		err := do(nodes[rand.IntN(len(nodes))])
		if err == nil {
			return
		}
		if !client.Temporary(err) {
			log.Fatal(err)
		}
		log.Print("retrying: ", err)
		a.retries.Add(1)
		time.Sleep(retryPause)
	}
}

func (a *application) write(ctx context.Context, o order) {
	first := len(a.results)
	a.results = append(a.results, make([]client.Result, o.Records)...)
	size := min(client.MaxBatch, 1+o.Records/minBatches)
	underWay := sync.OnceFunc(func() { fmt.Println("under way") })

	var writing sync.WaitGroup
	slots := make(chan struct{}, writers)
	for from := first; from < len(a.results); from += size {
		to := min(from+size, len(a.results))
		a.samples = append(a.samples, from+rand.IntN(to-from))
		slots <- struct{}{}
		writing.Go(func() {
			a.put(ctx, from, to, client.Recorded)
			<-slots // the next batch need not wait for this one's confirmation
			underWay()
			a.put(ctx, from, to, client.Confirmed)
		})
		time.Sleep(o.Over * time.Duration(size) / time.Duration(o.Records))
	}
	writing.Wait()
}

func (a *application) put(ctx context.Context, from, to int, wait client.State) {
	var batch []client.Record
	for n := from; n < to; n++ {
		batch = append(batch, client.Record{Kind: a.kind, JSON: delivery{n, true}, Key: fmt.Sprint(n), Time: a.began})
	}
	a.retry(func(c *client.Client) error {
		results, err := c.Put(ctx, batch, wait)
		copy(a.results[from:to], results)
		return err
	})
}

// follow takes each page from a random node. Without forks, no place may come twice.
func (a *application) follow(ctx context.Context) {
	var page client.Page
	places := map[string]bool{}
	for {
		a.retry(func(c *client.Client) (err error) {
			for page, err = range c.Follow(ctx, page.Cursor, client.Filter{Kinds: []string{a.kind}}) {
				break
			}
			return err
		})

		for _, e := range page.Events {
			if e.Type != client.EventRecord {
				continue
			}
			var d delivery
			if err := json.Unmarshal(e.JSON, &d); err != nil || !d.Intact || places[e.Ref] {
				log.Fatalf("%s is wrong or repeated: %s", e.Ref, e.JSON)
			}
			places[e.Ref] = true
			if id, _ := a.followed.LoadOrStore(d.Number, e.ID); id != e.ID {
				log.Fatalf("a retry of record %d made a different record", d.Number)
			}
		}
		if !page.More {
			time.Sleep(retryPause)
		}
	}
}

func (a *application) awaitFollower() {
	for n, r := range a.results {
		for id, _ := a.followed.Load(n); id != r.ID; id, _ = a.followed.Load(n) {
			log.Printf("the follower lacks record %d at %s", n, r.Ref)
			time.Sleep(retryPause)
		}
	}
}

func (a *application) checkReceipt(ctx context.Context, n int) {
	a.retry(func(c *client.Client) error {
		receipt, err := c.Receipt(ctx, a.results[n].Ref)
		if err == nil && must(client.Verify(receipt, a.network)).ID != a.results[n].ID {
			return errors.New("a receipt proves another record")
		}
		return err
	})
}

// checkHistory requires that a node finds a record by its key. Nodes have been killed since they
// indexed the record.
func (a *application) checkHistory(ctx context.Context, n int) {
	for found := false; !found; {
		a.retry(func(c *client.Client) error {
			if _, err := c.Get(ctx, a.results[n].Ref); err != nil {
				log.Printf("a node lacks record %d: %v", n, err)
				time.Sleep(retryPause)
				return nil
			}
			for e, err := range c.History(ctx, a.kind, fmt.Sprint(n)) {
				if err != nil {
					return err
				}
				found = found || e.Ref == a.results[n].Ref
			}
			if !found {
				return errors.New("a key's history lacks a record that the node has")
			}
			return nil
		})
	}
}
