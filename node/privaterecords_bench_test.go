package node

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"pyvnode/ledger/ledgertest"
	"pyvnode/node/client"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/nodetest"
)

// BenchmarkPrivateRecords delivers documents from one party to two others, and waits until both say received. It
// reports the rate of the first and the last tenth.
func BenchmarkPrivateRecords(b *testing.B) {
	const clients = 4
	batches := ledgertest.Number(b, "PYVNODE_ENTRIES", 1_000_000) / 10 / client.MaxBatch
	parties := runParties(b, 3, 0, onLoopback)
	service := parties[0].ledger(parties[0].host.Writer)

	deliver := func() error {
		batch := make([]intake.PutRequest, client.MaxBatch)
		for i := range batch {
			batch[i] = invoice(fmt.Sprintf(`{"number":%d,"eur":900}`, i), "all")
		}
		response, err := service.Put(b.Context(), ledgerapi.BatchRequest{Records: batch, Wait: client.Received})
		if err == nil && !response.Complete {
			err = fmt.Errorf("not delivered: %+v", response.Results[len(batch)-1])
		}
		return err
	}
	var rates []float64
	for b.Loop() {
		for range 10 {
			began := time.Now()
			var sending errgroup.Group
			sending.SetLimit(clients)
			for range batches {
				sending.Go(deliver)
			}
			nodetest.Must(b, sending.Wait())
			rates = append(rates, float64(batches*client.MaxBatch)/time.Since(began).Seconds())
			b.Logf("%.0f records a second", rates[len(rates)-1])
		}
	}

	var memory runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&memory)
	b.ReportMetric(rates[0], "first/s")
	b.ReportMetric(rates[len(rates)-1], "last/s")
	b.ReportMetric(float64(memory.HeapAlloc>>20), "heap-MiB")
}
