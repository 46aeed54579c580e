package dev.reknit.api.behaviour;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * A test case in a report of Surefire or Failsafe.
 *
 * @param suite the top-level class that was run, which may have inherited the case
 * @param name {@code Class#method}, followed by {@code [index]} if the method has several cases
 * @param failure the exception and its causes, without stack frames, unless the case has passed
 */
record ExecutedCase(String suite, String name, Optional<String> failure) {
    /** Reads the reports of all modules of a checkout, without the skipped cases. Symbolic links are not followed. */
    static List<ExecutedCase> readAll(Path checkout) throws IOException {
        List<ExecutedCase> cases = new ArrayList<>();
        try (Stream<Path> files = Files.walk(checkout)) {
            for (Path each : files.filter(ExecutedCase::isReport).sorted().toList()) {
                read(each, cases);
            }
        }
        return cases;
    }

    String method() {
        return name.replaceFirst("\\[.*", "");
    }

    /** Returns the top-level class in the name of a case or a report. */
    static String classOf(String name) {
        return name.replaceFirst("[$#-].*", "");
    }

    private static boolean isReport(Path file) {
        return file.toString().replace('\\', '/').matches(".*/target/\\w+-reports/TEST-[^/]*\\.xml");
    }

    private static void read(Path report, List<ExecutedCase> cases) throws IOException {
        String suite = classOf(report.getFileName().toString().replaceAll("^TEST-|\\.xml$", ""));
        try {
            NodeList elements = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(report.toFile())
                    .getElementsByTagName("testcase");
            for (int i = 0; i < elements.getLength(); i++) {
                Element each = (Element) elements.item(i);
                if (child(each, "skipped").isEmpty()) {
                    // Parentheses hold the name of the execution, and the types of the parameters.
                    String name = (each.getAttribute("classname") + "#" + each.getAttribute("name"))
                            .replaceAll("\\(.*?\\)| ", "");
                    cases.add(
                            new ExecutedCase(suite, name, child(each, "failure").or(() -> child(each, "error"))));
                }
            }
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(report + " is not a test report", e);
        }
    }

    private static Optional<String> child(Element parent, String tag) {
        return Optional.ofNullable(parent.getElementsByTagName(tag).item(0))
                .map(each -> each.getTextContent().replaceAll("(?m)^\t+at .*", ""))
                .map(text -> text.strip().replaceAll("\\s+", " "));
    }
}
