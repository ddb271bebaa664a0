package io.leasehold.bolt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/** Makes buckets whose pages have all shapes: empty, single, overflowing, and on many levels. */
final class RandomBuckets {
  private RandomBuckets() {}

  static SortedMap<String, SortedMap<byte[], byte[]>> of(Random random) {
    SortedMap<String, SortedMap<byte[], byte[]>> buckets = new TreeMap<>();
    int count = 1 + random.nextInt(5);
    for (int i = 0; i < count; i++) {
      SortedMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
      int size = random.nextInt(4) == 0 ? random.nextInt(3) : random.nextInt(600);
      int keyBytesMax = random.nextBoolean() ? 20 : 2500;
      int valueBytesMax = random.nextBoolean() ? 50 : 9000;
      for (int j = 0; j < size; j++) {
        byte[] key = new byte[1 + random.nextInt(keyBytesMax)];
        byte[] value = new byte[random.nextInt(20) == 0 ? random.nextInt(valueBytesMax) : 3];
        random.nextBytes(key);
        random.nextBytes(value);
        entries.put(key, value);
      }
      buckets.put("bucket-" + i, entries);
    }
    return buckets;
  }

  static List<Bucket> toWrite(Map<String, ? extends SortedMap<byte[], byte[]>> buckets) {
    List<Bucket> list = new ArrayList<>();
    buckets.forEach(
        (name, entries) ->
            list.add(
                new Bucket(
                    name,
                    visitor -> {
                      for (Map.Entry<byte[], byte[]> entry : entries.entrySet()) {
                        visitor.entry(entry.getKey(), entry.getValue());
                      }
                    })));
    return list;
  }
}
