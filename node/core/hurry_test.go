package core_test

import (
	"encoding/json"
	"testing"

	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/client"
	"pyvnode/node/core/records/ledgerapi"
)

func TestWaitingPutHurriesTheCosigners(t *testing.T) {
	t.Parallel()
	c := &cluster{t: t}
	all := c.found("Office", "North")
	c.start(all...)
	writer, cosigner := all[0], all[1]
	c.await("the cosigner takes hints", func() bool {
		_, known := writer.network.AwaitedEntries(cosigner.Host().Own)
		return known && writer.Host().MayWrite() == nil
	})

	put := func(roles users.Roles, wait client.State) (awaited uint64) {
		t.Helper()
		service := writer.Ledger(writer.Host().Writer.ByUser(authority.Author{Who: "app", Roles: roles}))
		response, err := service.Put(t.Context(), ledgerapi.BatchRequest{
			Records: ledgerapi.Batch{{Kind: "note", JSON: json.RawMessage("1")}},
			Wait:    wait,
		})
		must(t, err)
		if !response.Complete {
			t.Fatalf("the put is not complete: %+v", response.Results[0].Error)
		}

		awaited, _ = writer.network.AwaitedEntries(writer.Host().Own)
		return awaited
	}

	if put(0, client.Confirmed) > 0 {
		t.Error("a user without a role has hurried the cosigners")
	}
	if put(users.Records, client.Recorded) > 0 {
		t.Error("a put that does not wait has hurried the cosigners")
	}

	awaited := put(users.Records, client.Confirmed)
	c.await("the cosigner has the hint", func() bool {
		heard, _ := cosigner.network.AwaitedEntries(writer.Host().Own)
		return heard == awaited && heard > 0
	})
}
