// Package stream implements Redis's stream type: entries ordered by ID, and the consumer groups that read them. It has no notion of keys, clients or
// clocks; times are passed as arguments, in Unix milliseconds.
//
//	s := stream.New()
//	id, err := s.Add(stream.DefaultLimits(), s.NextID(now), [][]byte{[]byte("colour"), []byte("red")})
//	for r := s.Range(stream.ID{}, stream.MaxID); r.Next(); {
//		for range r.Len() {
//			field, value := r.Pair()
//			fmt.Println(r.ID, string(field), string(value))
//		}
//	}
//
// Entries are stored in blocks of about a hundred. Each block is a listpack in Redis's layout, which is written to RDB files unchanged.
//
// The manual doesn't show this package's names, so it promises nothing.
package stream
