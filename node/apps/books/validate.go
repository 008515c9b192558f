package books

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// Validate rejects a request of which some part would be ignored. It does not read the book.
func (a *BookAct) Validate() error {
	if len(a.Batch) > MaxBatch {
		return problem.Refuse(problem.ClassUsage, "usage", "write it in several batches",
			"a batch has at most %d records, and this one has %d", MaxBatch, len(a.Batch))
	}
	if err := a.checkOneAction("the request"); err != nil {
		return err
	}
	for i := range a.Batch {
		item := &a.Batch[i]
		name := fmt.Sprintf("record %d of the batch", i+1)
		if err := item.checkOneAction(name); err != nil {
			return err
		}
		if item.DryRun && !a.DryRun {
			return problem.Refuse(problem.ClassUsage, "usage", "set dry_run for the whole batch", "%s asks for a dry run", name)
		}
	}
	return nil
}

func (a *BookAct) checkOneAction(name string) error {
	var actions []string
	act := reflect.ValueOf(a).Elem()
	for _, field := range actionFields {
		if !act.FieldByIndex(field.Index).IsZero() {
			actions = append(actions, strings.TrimSuffix(field.Tag.Get("json"), ",omitempty"))
		}
	}
	if len(actions) > 1 {
		return problem.Refuse(problem.ClassUsage, "usage", "send each action by itself, or as its own record of a batch",
			"%s has more than one action: %s", name, strings.Join(actions, ", "))
	}
	return nil
}

// actionFields are the fields of a [BookAct] that exclude each other. A new field is one of them
// unless it is named here.
var actionFields = slices.DeleteFunc(reflect.VisibleFields(reflect.TypeFor[BookAct]()), func(f reflect.StructField) bool {
	return !f.IsExported() || f.Name == "Book" || f.Name == "DryRun" || f.Name == "Header"
})

// checkBatchBooks rejects a batch whose records name another book. One book has several names: its
// title, and any prefix of its ID.
func (k *Local) checkBatchBooks(ctx context.Context, a *BookAct, id record.ContentID) error {
	checked := map[string]bool{"": true, a.Book: true}
	for i := range a.Batch {
		name := a.Batch[i].Book
		if checked[name] {
			continue
		}
		checked[name] = true
		err := k.view(ctx, name, nil, func(v *bookView) error {
			if v.BookName.ID == id {
				return nil
			}
			return problem.Refuse(problem.ClassUsage, "usage", "send one batch for each book", "record %d of the batch names another book", i+1)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
