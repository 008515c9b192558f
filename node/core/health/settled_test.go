package health

import (
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger/ledgertest"
)

func TestEntriesSettleAfterTenSeconds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := ledgertest.NewNetwork(t, ledgertest.Genesis(t, ledgertest.Doc("alice")))
		s, receive := openObserver(t, n)
		settled := NewSettledFrontier(s)
		go settled.Run(t.Context())

		const perSecond = 4
		for written := 1; written <= 60*perSecond; written++ {
			n.Put("alice")
			receive()
			time.Sleep(time.Second / perSecond)

			young := written - int(settled.Frontier().Entries())
			if young < min(written, 10*perSecond-1) || young > 12*perSecond {
				t.Fatalf("%d of %d entries are not settled", young, written)
			}
		}

		time.Sleep(settleTime + sampleInterval)
		if got := settled.Frontier().Entries(); got != 60*perSecond {
			t.Errorf("%d entries of an idle ledger are settled", got)
		}
	})
}
