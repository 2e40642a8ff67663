package io.stele.ctl;

import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import io.stele.ctl.text.Words;
import io.stele.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/*
 * Runs a script's commands with etcdctl, and records their outcomes in the script.
 *
 *     LC_ALL=C.UTF-8 java -cp … io.stele.ctl.ScriptRecorder ETCDCTL ENDPOINT SCRIPT
 *
 * The endpoint must be a fresh etcd, with the default name and peer address, so that its IDs are the known ones.
 * The scripts were recorded with 3.4.23; where 3.7 differs, later() substitutes its output.
 */
final class ScriptRecorder {

    private final String program;
    private final String endpoint;
    private final Script.Leases leases = new Script.Leases();

    private ScriptRecorder(String program, String endpoint) {
        this.program = program;
        this.endpoint = endpoint;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        ScriptRecorder recorder = new ScriptRecorder(arguments[0], arguments[1]);
        Path file = Path.of(arguments[2]);
        StringBuilder text = new StringBuilder();
        for (Script.Step step : Script.read(file).steps) {
            Script.Outcome outcome = recorder.run(step);
            step.marks.forEach(mark -> text.append(mark).append('\n'));
            step.environment.forEach(
                    variable -> text.append("@ ").append(variable).append('\n'));
            input(step.input.toString(), text);
            text.append("$ ").append(step.command).append('\n');
            text.append(step.isOurs() ? step.outcome : recorder.leases.hide(outcome.toString()));
            text.append('\n');
        }
        Files.write(file, Octets.bytes(text.toString().stripTrailing() + "\n"));
    }

    private static void input(String input, StringBuilder text) {
        if (!input.isEmpty() && !input.endsWith("\n")) {
            text.append("<q ").append(GoQuote.quote(input)).append('\n');
            return;
        }
        for (String line : Script.lines(input)) {
            text.append(input.isEmpty() ? "" : ("< " + line).stripTrailing() + "\n");
        }
    }

    private Script.Outcome run(Script.Step step) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>();
        for (String word : Words.split(leases.fill(step.command))) {
            arguments.add(Octets.text(word));
        }
        Path input = Files.createTempFile("script", ".in");
        Path output = Files.createTempFile("script", ".out");
        Path errors = Files.createTempFile("script", ".err");
        Files.write(input, Octets.bytes(step.input.toString()));
        ProcessBuilder builder = Program.of(program)
                .builder(arguments)
                .redirectInput(input.toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        builder.environment().put("ETCDCTL_API", "3");
        builder.environment().put("ETCDCTL_ENDPOINTS", endpoint);
        for (String variable : step.environment) {
            int equals = variable.indexOf('=');
            builder.environment().put("ETCDCTL_" + variable.substring(0, equals), variable.substring(equals + 1));
        }
        Process process = builder.start();
        if (!process.waitFor(20, TimeUnit.SECONDS)) {
            process.destroy();
            throw new IllegalStateException("does not end: " + step.command);
        }
        Script.Outcome outcome = new Script.Outcome();
        outcome.exitCode = process.exitValue();
        outcome.output.addAll(Script.lines(Octets.of(Files.readAllBytes(output))));
        outcome.errors.addAll(Script.lines(Octets.of(Files.readAllBytes(errors))));
        for (Path file : List.of(input, output, errors)) {
            Files.delete(file);
        }
        later(outcome);
        return outcome;
    }

    /** Converts to 3.7's output: no log lines, an error once and without the help text, and other JSON names. */
    private void later(Script.Outcome outcome) {
        outcome.errors.removeIf(line -> line.startsWith("{\"level\"") || line.startsWith("Run '") || line.isEmpty());
        if (outcome.errors.size() == 2 && outcome.errors.get(0).equals(outcome.errors.get(1))) {
            outcome.errors.remove(1);
        }
        if (outcome.exitCode != 0
                && !outcome.output.isEmpty()
                && outcome.output.get(0).equals("NAME:")) {
            outcome.output.clear();
        }
        outcome.errors.replaceAll(line -> line.replace("etcdctl", "stelectl"));
        outcome.output.replaceAll(line -> line.replace("\"ResponsePut\"", "\"response_put\"")
                .replace("\"ResponseRange\"", "\"response_range\"")
                .replace("\"ResponseDeleteRange\"", "\"response_delete_range\""));
        leases.find(outcome);
    }
}
