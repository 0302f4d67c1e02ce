package wiretest

import "strings"

// SomeTag is what TAG stands for in [ReadersReports].
const SomeTag = "3034257BF7194E4000001A85"

// ReadersReports has a report in each shape that is known, with a summary of the events that it gives.
var ReadersReports = []struct{ Name, Body, Want string }{
	{"plain", `{"reader":" r ","session":"s","zone":"z","count":3,"reads":[{"epc":"TAG","antenna":2,"time":"2026-11-21T09:00:01.2Z","rssi_dbm":-61.5},
		{"epc":"0xTAG","antenna":2,"time":1795251601999,"count":4},"ab"]}`, "r/s/z AB@1:0×1 0 TAG@2:t1×5 -61.5"},
	{"CloudEvent", `{"specversion":"1.0","id":"1","source":"s","type":"tags.read","data":{"reader":"r","reads":["TAG"]}}`, "r TAG@1:0×1 0"},
	{"bare reads", `[{"epc":"TAG","reader":"a"},{"epc":"TAG","reader":"b"},{"epc":"TAG","reader":"a"}]`, "a TAG@1:0×2 0 b TAG@1:0×1 0"},
	{"bare tags", `{"epcs":["TAG"]}`, "key TAG@1:0×1 0"},
	{"Zebra handheld", `{"TagData":[{"tagID":"TAG","PC":"3000","antennaID":"1","RSSI":"-48","tagSeenCount":"3","firstSeenTimeStamp":"21/11/2026 9:00:00:120"}]}`,
		"key TAG@1:0×3 -48"},
	{"Zebra IoT Connector", `[{"component":"RG","data":{"radio_control":{}},"eventNum":7,"timestamp":"2026-11-21T09:00:00.000+0000","type":"heartbeat"},
		{"data":{"eventNum":8,"format":"epc","idHex":"3034257bf7194e4000001a85","antenna":3,"peakRssi":-54,"reads":2,"hostName":"FX9600"},
		"timestamp":"2026-11-21T10:00:02.123+0100","type":"SIMPLE"}]`, "FX9600 TAG@3:t2×2 -54 ignored"},
	{"R700", `{"timestamp":"2026-11-21T09:00:03.944189383Z","hostname":"r700","eventType":"tagInventory","tagInventoryEvent":{"epc":"MDQle_cZTkAAABqF","antennaPort":2,"peakRssiCdbm":-7350}}
		{"timestamp":
		{"hostname":"r700","eventType":"inventoryStatus","inventoryStatusEvent":{"inventoryStatus":"idle"}}
		{"hostname":"r700","tagInventoryEvent":{"epc":"MDQle/cZTkAAABqF","antennaPort":2,"peakRssiCdbm":-6000,"lastSeenTime":"2026-11-21T09:00:03Z"}}`,
		"malformed_json r700 TAG@2:t3×2 -73.5 peak -60 ignored"},
	{"Speedway JSON", `{"reader_name":"sw","mac_address":"00:16:25:10:EF:18","tag_reads":[{"epc":"********","isHeartBeat":true},
		{"antennaPort":4,"epc":"TAG","firstSeenTimestamp":1795251604519542,"peakRssi":-44,"isHeartBeat":false}]}`, "sw TAG@4:t4×1 -44 ignored"},
	{"Speedway form", `reader_name="sw"&line_ending=%0A&field_delim=;&field_names=antenna_port;epc;first_seen_timestamp;peak_rssi;tid` +
		`&field_values=4;%22TAG%22;1795251604519542;-44;""%0A0;"********";0;0%0A`, "sw TAG@4:t4×1 -44 ignored"},
	{"LLRP flat", `{"RO_ACCESS_REPORT":{"ID":9,"TagReportData":[{"EPC-96":"TAG","AntennaID":2,"PeakRSSI":-50,"TagSeenCount":7,
		"FirstSeenTimestampUTC":1795251604000000,"LastSeenTimestampUTC":1795251605000000}]}}`, "key TAG@2:t5×7 -50"},
	{"LLRP nested", `{"TagReportData":{"EPCData":{"EPC":null},"EPC_96":{"EPC":"TAG"},"AntennaID":{"AntennaID":2},"TagSeenCount":{"TagCount":7},
		"FirstSeenTimestampUTC":{"Microseconds":"2026-11-21T09:00:05Z"}}}`, "key TAG@2:t5×7 0"},
	{"unset clock", `{"epc":"TAG","timestamp":86400000}`, "key TAG@1:0×1 0"},
	{"bad reads", `{"reads":[{},7,null,"no tag",{"epc":"TAG","antenna":-1},{"epc":"TAG","time":"soon"},{"epc":"TAG","rssi":-900},"TAG"]}`,
		"key TAG@1:0×3 0 missing_field wrong_type wrong_type tag_invalid integer_invalid"},
	{"bad reader", `{"reader":"a\nb","reads":["TAG","AB"]}`, "string_invalid"},
	{"nothing read", `{"tagData":[]}`, "ignored"},
	{"keep-alive", `{"KEEPALIVE":{}}`, "ignored"},
	{"among events", `[{"epc":"TAG"},` + Placed + `,{"epc":"AB"}]`, "key TAG@1:0×1 0 order.placed key AB@1:0×1 0"},
	{"misspelled type", `{"type":"tagread","epc":"TAG"}`, "unknown_type"},
	{"memory bank", `{"reads":["3000TAG","0b183400TAG","TAGE28011606000020000000001"]}`, "key TAG@1:0×3 0"},
	{"R700 in digits or capitals", `[{"tagInventoryEvent":{"epc":"AAAAAAAAAAAAAAAB"}},{"tagInventoryEvent":{"epc":"ABCD1234ABCD1234"}},
		{"tagInventoryEvent":{"epc":"EjRWeA"}},{"tagInventoryEvent":{"epc":"TAG"}}]`,
		"key 000000000000000000000001@1:0×1 0 001083D76DF8001083D76DF8@1:0×1 0 12345678@1:0×1 0 TAG@1:0×1 0"},
	{"a product's code", `{"reads":["(01)09521234000013","9521234000013"]}`, "key 9521234000013@1:0×1 0 tag_invalid"},
	{"antenna names", `{"port":7,"tags":[{"epc":"TAG","ant":2},{"epc":"TAG","antenna_number":"ANT3"},{"epc":"TAG","port":4},{"epc":"TAG","port":5084},
		{"epc":"TAG","new_location":"key_5","old_location":"key_2"},{"epc":"TAG","location":"aisle_6"}]}`,
		"key TAG@2:0×1 0 TAG@3:0×1 0 TAG@4:0×1 0 TAG@1:0×2 0 TAG@5:0×1 0"},
	{"composed antenna names", `[{"epc":"TAG","Antenna_Port_No":2},{"epc":"TAG","rxAntenna":3},{"epc":"TAG","antennaName":"Antenna 4"},
		{"epc":"TAG","readPoint":"Ant5"},{"epc":"TAG","antenna":{"port":6}},{"epc":"TAG","antennaName":"back"}]`,
		"key TAG@2:0×1 0 TAG@3:0×1 0 TAG@4:0×1 0 TAG@5:0×1 0 TAG@6:0×1 0 TAG@1:0×1 0"},
	{"antennas inside", `[{"epc":"TAG","reads":[{"antenna":2,"rssi":-50},{"antenna":3}]},{"epc":"TAG","meta":{"antenna":4}},
		{"epc":"TAG","antennas":[{"antenna":5},{"port":6}]},{"tag":{"epc":"TAG"},"antenna":7},{"tag":"TAG","antenna":8},{"epc":"TAG","data":{}}]`,
		"key TAG@2:0×1 -50 TAG@3:0×1 0 TAG@4:0×1 0 TAG@5:0×1 0 TAG@6:0×1 0 TAG@7:0×1 0 TAG@8:0×1 0 TAG@1:0×1 0"},
	{"EdgeX's envelope", `{"deviceName":"app-rfid-llrp-inventory","readings":[{"objectValue":{"epc":"TAG","location":"fixed-1_2"}}]}`, "fixed-1 TAG@2:0×1 0"},
	{"departures in other words", `[{"epc":"A1","event":"tag.departed"},{"epc":"A2","state":"NOT_PRESENT"},{"epc":"A3","present":0},
		{"epc":"A4","isDeparted":"true"},{"epc":"A5","left_at":"2026-11-21T09:00:00Z"},{"tagExitEvent":{"epcHex":"A6"}}]`,
		"key A1@1:0×1 0 gone A2@1:0×1 0 gone A3@1:0×1 0 gone A4@1:0×1 0 gone A5@1:0×1 0 gone A6@1:0×1 0 gone"},
	{"departures by time", `[{"epc":"A1","event":"expired"},{"epc":"A2","state":"TIMEOUT"},{"epc":"A3","event":{"type":"departed"}},{"epc":"A4","event":{"type":"arrived"}}]`,
		"key A1@1:0×1 0 gone A2@1:0×1 0 gone A3@1:0×1 0 gone A4@1:0×1 0"},
	{"no departures", `[{"epc":"A1","present":"yes"},{"epc":"A2","departed":0},{"removed":3,"reads":["A3"]},{"lost":["1"],"reads":["A4"]},{"epc":"A5","action":"checkout"}]`,
		"key A1@1:0×1 0 A2@1:0×1 0 A3@1:0×1 0 A4@1:0×1 0 A5@1:0×1 0"},
	{"values in lists", `{"TagReportData":[{"EPC-96":["TAG"],"AntennaID":[{"AntennaID":2}],"PeakRSSI":[-57],"TagSeenCount":[],"LastSeenTimestampUTC":[1795251605000000]}]}`,
		"key TAG@2:t5×1 -57"},
	{"columns", `[{"epc":"TAG","antennas":[1,2],"rssi":[-50,-60]},{"epc":["AB","CD"],"antenna":3},{"epc":["AB","CD"],"antenna":[1,2,3]}]`,
		"key TAG@1:0×1 -50 TAG@2:0×1 -60 AB@3:0×1 0 CD@3:0×1 0 wrong_type wrong_type"},
	{"EdgeX departure", `{"epc":"TAG","timestamp":1795251605000,"last_read":1795251601000,"last_known_location":"key_2"}`, "key TAG@2:t5×1 0 gone"},
	{"departures", `[{"epc":"TAG","ant":1},{"epc":"TAG","ant":1,"tagEvent":"Tag_Not_Visible"},{"event":"lost","tags":["AB"]},{"epc":"CD","present":false},
		{"epc":"EF","gone":true},{"epc":"EF","event":"arrived"}]`, "key TAG@1:0×2 0 gone AB@1:0×1 0 gone CD@1:0×1 0 gone EF@1:0×2 0"},
	{"handheld's heartbeat", `{"eventName":"HEARTBEAT","eventNumber":4,"upTime":"1 day","data":{"inventoryStatus":{"tagCount":0}}}`, "ignored"},
	{"LLRP without tags", `{"RO_ACCESS_REPORT":{"ID":9}}`, "ignored"},
	{"many heartbeats", `[{"epc":"TAG"}` + strings.Repeat(`,{"antennaActivationEvent":{}}`, maxBatchEvents+1) + `]`, "key TAG@1:0×1 0 ignored"},
	{"flood", `{"reads":[` + strings.Repeat("1,", 2*maxBatchEvents) + `1]}`, "too_many_items"},
}

// maxBatchEvents is the limit of package wire, which this package must not import.
const maxBatchEvents = 10_000
