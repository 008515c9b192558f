package health

import (
	"strings"
	"testing"
	"time"
)

func TestCertificateWarnings(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	issued := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		lifetime, age time.Duration
		want          string
	}{
		{90 * day, 61 * day, ""}, {90 * day, 70 * day, "certificate-expiring"}, {90 * day, 91 * day, "certificate-expired"},
		{6 * day, day, ""}, {6 * day, 5 * day, "certificate-expiring"},
	} {
		w := &warnings{now: issued.Add(c.age)}
		w.ofAddress(&Address{Certificate: &AddressCertificate{Issued: issued, Expires: issued.Add(c.lifetime), Renewal: &AddressProblem{Message: "port closed"}}})
		got := ""
		if len(w.all) == 1 && strings.HasSuffix(w.all[0].Message, "port closed") {
			got = w.all[0].Reason
		}
		if got != c.want || c.want == "" && len(w.all) > 0 {
			t.Errorf("after %v of %v: %+v, want %q", c.age, c.lifetime, w.all, c.want)
		}
	}
}
