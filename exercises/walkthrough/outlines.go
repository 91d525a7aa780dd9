package walkthrough

import "redislab/exercises/documents"

// outlines returns the documents' sections: each with its number, and the numbers of its first and last claim.
func outlines() []outline {
	return []outline{
		{"document-1", true, oneNodeToCluster()},
		{"document-2", true, createAndResize()},
		{"document-3", false, []sectionOutline{
			{"1", 171, 173, nil}, {"2", 174, 178, nil}, {"3", 179, 185, nil}, {"4", 186, 187, nil},
			{"5", 188, 190, nil}, {"6", 191, 191, nil}, {"7", 192, 194, nil}, {"8", 195, 201, nil},
		}},
		{"document-4", false, []sectionOutline{
			{"1", 202, 211, nil}, {"2", 212, 212, nil}, {"3", 213, 219, nil}, {"4", 220, 225, nil},
			{"5", 226, 231, []stretch{
				{"cluster/by-hand", "outsider"}, {"bus/greeting", "slots"}, {"cluster/redirects", "spread"},
			}},
			{"6", 232, 237, nil}, {"7", 238, 242, nil}, {"8", 243, 248, nil},
		}},
		{"document-5", false, highAvailability()},
	}
}

func oneNodeToCluster() []sectionOutline {
	return []sectionOutline{
		{"1", 1, 1, []stretch{{documents.SingleID, "write"}}},
		{"2.1", 2, 10, []stretch{{documents.ReplicasID, "start"}}},
		{"2.2", 11, 12, []stretch{{documents.ReplicasID, "write"}}},
		{"2.3", 13, 28, []stretch{{documents.ReplicasID, "password"}, {"replication/passwords", "let-in"}}},
		{"2.4", 29, 29, []stretch{{documents.ReplicasID, "master-back"}}},
		{"3.1", 30, 31, []stretch{{documents.SentinelsID, "start"}}},
		{"3.2", 32, 41, []stretch{{documents.SentinelsID, "kill"}}},
		{"3.3", 42, 52, []stretch{{documents.SentinelsID, "return"}, {"sentinel/duties", "provide"}}},
		{"4.1", 53, 61, []stretch{{documents.ClusterID, "again"}}},
		{"4.2", 62, 64, []stretch{{documents.ClusterID, "kill"}}},
		{"4.2.1", 65, 76, nil}, // the document doesn't number the parts of 4.2
		{"4.2.2", 77, 81, nil},
		{"4.2.3", 82, 95, nil},
		{"4.2.4", 96, 98, []stretch{{"cluster/redirects", "spread"}, {"cluster/client-map", "knows"}}},
		{"4.2.5", 99, 107, nil},
		{"+", 0, -1, []stretch{{documents.ProtectID, "log-in"}}}, // no claims, so only the main route has it
	}
}

func createAndResize() []sectionOutline {
	upTo := func(step string) []stretch { return []stretch{{documents.ResizeID, step}} }
	return []sectionOutline{
		{"1", 108, 117, []stretch{{"cluster/slots", "tag"}, {"clusterwork/limits", "rest"}}},
		{"2", 118, 124, []stretch{
			{"clusterwork/old-data", "anyway"}, {"clusterwork/migration-barrier", "lend"}, {"clusterwork/coverage", "partly"},
		}},
		{"3.1", 125, 133, upTo("start")},
		{"3.2", 134, 135, upTo("create")},
		{"3.3", 136, 140, upTo("plan")},
		{"3.4", 141, 143, upTo("check")},
		{"3.5", 144, 147, upTo("info")},
		{"4", 148, 150, upTo("follow")},
		{"5.1", 151, 156, upTo("replica")},
		{"5.2", 157, 162, upTo("orphan")},
		{"6.1", 163, 164, upTo("detect")},
		{"6.2", 165, 168, upTo("recover")},
		{"6.3", 169, 170, upTo("read")},
		{"+", 0, -1, []stretch{{documents.RetireID, "spare"}}}, // no claims, so only the main route has it
	}
}

func highAvailability() []sectionOutline {
	return []sectionOutline{
		{"4.1", 249, 249, nil},
		{"4.2.1.1", 250, 254, nil},
		{"4.2.1.2", 255, 261, nil},
		{"4.2.1.3", 262, 277, nil},
		{"4.2.2", 278, 292, nil},
		{"4.2.3.1", 293, 294, nil},
		{"4.2.3.2", 295, 299, nil},
		{"4.2.3.3", 300, 305, nil},
		{"4.2.3.4", 306, 307, nil},
		{"4.2.3.5", 308, 311, nil},
		{"4.2.3.6", 312, 313, nil},
		{"4.2.3.7", 314, 327, nil},
		{"4.3", 328, 331, nil},
		{"+", 332, 340, nil}, // what all five documents leave out
	}
}
