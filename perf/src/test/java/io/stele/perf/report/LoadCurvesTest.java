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

        assertEquals(4, html.split("\"xs\"", -1).length - 1);
        assertTrue(html.contains("\"xs\":[1000.0,10000.0],\"ys\":[200000.0,4000"));
        assertTrue(html.contains("\\u003cetcd> p99\",\"color\":1,\"dashed\":false,\"xs\":[1000.0],"));
        assertFalse(html.contains("<etcd>"));
        assertTrue(curves.text().contains("<etcd> (overloaded)"));
    }

    @Test
    void shouldWriteAWellFormedImageWithALegend() throws Exception {
        curves.add("<etcd>", step(1_000, 2_000_000, false));

        Document image = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(curves.svg())));

        assertEquals(2, image.getElementsByTagName("polyline").getLength());
        assertTrue(image.getDocumentElement().getTextContent().contains("<etcd> p99"));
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
