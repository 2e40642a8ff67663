package io.stele.perf.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import javax.xml.parsers.DocumentBuilderFactory;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

class LoadCurvesTest {
    private final LoadCurves curves = new LoadCurves();

    @Test
    void shouldPlotOnlyTheRatesThatAServerKeptUpWith() {
        curves.add("stele", step(1_000, 200_000, false));
        curves.add("stele", step(10_000, 400_000, false));
        curves.add("<etcd>", step(1_000, 2_000_000, false));
        curves.add("<etcd>", step(10_000, 900_000_000, true));

        String html = curves.html("puts");

        assertEquals(4, html.split("<polyline", -1).length - 1);
        assertTrue(html.contains("stele at 10,000/s: p99 " + Figures.time(400_000L)), html);
        assertTrue(html.contains("&lt;etcd&gt; at 1,000/s") && !html.contains("<etcd>"));
        assertFalse(html.contains("&lt;etcd&gt; at 10,000/s"));
        assertTrue(curves.text().contains("<etcd> (overloaded)"));
    }

    @Test
    void shouldWriteAWellFormedImageWithALegend() throws Exception {
        curves.add("<etcd>", step(1_000, 2_000_000, false));

        Document image = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(curves.svg())));

        assertEquals(3, image.getElementsByTagName("polyline").getLength());
        assertEquals("<etcd>", image.getElementsByTagName("text").item(0).getTextContent());
    }

    @Test
    void shouldStillWriteAPageIfTheLowestRateOverloads() {
        curves.add("stele", step(1_000, 900_000_000, true));

        assertTrue(curves.html("puts").contains("stele (overloaded)"));
    }

    private static LoadCurves.Step step(long rate, long latencyNs, boolean isOverloaded) {
        Histogram latencies = new Histogram(5);
        latencies.recordValue(latencyNs);
        return new LoadCurves.Step(rate, (double) rate, latencies, isOverloaded);
    }
}
