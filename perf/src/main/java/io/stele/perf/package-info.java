/** {@code stele-bench}, the benchmark tool. It measures Stele and etcd with the same loads. */
package io.stele.perf;
