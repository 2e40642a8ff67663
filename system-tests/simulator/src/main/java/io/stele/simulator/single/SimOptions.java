package io.stele.simulator.single;

import io.stele.simulator.Decision;
import io.stele.simulator.NodeSettings;
import io.stele.simulator.Prng;
import io.stele.simulator.workload.WorkloadOptions;
import java.util.EnumMap;
import java.util.SplittableRandom;

/**
 * The configuration that a single-node seed selects: a subset of the faults, extreme sizes, and a pace for each agent.
 */
final class SimOptions {

    final NodeSettings settings;
    final WorkloadOptions workload;
    final int bootCount;
    final int stepsPerBoot;

    /** Relative scheduling weights of the node, sync, checkpoint and client actors. */
    final int[] paces = new int[4];

    final long stepNsMax;

    /** How likely each fault is; some are off. */
    private final EnumMap<ProcessFault, Integer> faultWeights = new EnumMap<>(ProcessFault.class);

    final int rotCount;

    SimOptions(Prng prng) {
        SplittableRandom random = prng.stream(Decision.OPTIONS, 0, 0);
        settings = NodeSettings.draw(random);

        workload = WorkloadOptions.draw(prng.stream(Decision.OPTIONS, 1, 0));
        SplittableRandom faults = prng.stream(Decision.OPTIONS, 2, 0);
        bootCount = 1 + faults.nextInt(5);
        stepsPerBoot = (int) Prng.logUniform(faults, 20, 1500);
        for (int i = 0; i < paces.length; i++) {
            paces[i] = (int) Prng.logUniform(faults, 1, 30);
        }
        stepNsMax = Prng.logUniform(faults, 10_000, 20_000_000);
        for (ProcessFault fault : ProcessFault.values()) {
            faultWeights.put(fault, faults.nextBoolean() ? 1 + faults.nextInt(10) : 0);
        }
        faultWeights.merge(ProcessFault.CRASH_AT_CALL, 2, Integer::sum);
        rotCount = faults.nextInt(3) == 0 ? 1 + faults.nextInt(4) : 0;
    }

    ProcessFault fault(Prng prng) {
        return Prng.weighted(faultWeights, sum -> prng.next(Decision.FAULT, sum));
    }
}
