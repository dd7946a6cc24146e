#!/usr/bin/env bash
# Replaces the pods one at a time, so that they get the image, the settings and the Secret that you have applied.
# It deletes a ready pod only after all pods have been ready for the StatefulSet's minReadySeconds.
#
#   ./restart.sh [SECONDS]     How long to wait for that each time. Default: 300.
set -euo pipefail

timeout=${1:-300}
if [[ ! $timeout =~ ^[1-9][0-9]*$ ]]; then
    echo "usage: $0 [SECONDS]" >&2
    exit 64
fi
replicas=$(kubectl get statefulset/wxkeeper --output=jsonpath='{.spec.replicas}')
min_ready_seconds=$(kubectl get statefulset/wxkeeper --output=jsonpath='{.spec.minReadySeconds}')

# Prints a line for each pod. It is exactly "NAME True" if the pod is ready and is not being deleted.
list_pods() {
    local ready='{.status.conditions[?(@.type=="Ready")].status}'
    kubectl get pods --selector=app.kubernetes.io/name=wxkeeper \
        --output=jsonpath="{range .items[*]}{.metadata.name} $ready{.metadata.deletionTimestamp}{'\n'}{end}"
}

wait_until_settled() {
    local deadline=$((SECONDS + timeout)) ready_since=$SECONDS ready_count
    while ((SECONDS < deadline)); do
        ready_count=$(list_pods | awk '$2 == "True" { count++ } END { print count + 0 }')
        if ((ready_count < replicas)); then
            ready_since=$((SECONDS + 1))
        elif ((SECONDS - ready_since > ${min_ready_seconds:-0})); then
            return
        fi
        sleep 1
    done
    echo "stopped: not all pods stayed ready within $timeout s. See kubectl get pods, fix the cause, and run this again." >&2
    echo "已中止：$timeout 秒内没有等到所有 Pod 稳定就绪。请用 kubectl get pods 排查，修复后重新执行。" >&2
    exit 1
}

pods=$(list_pods)

# These get no traffic, and may need the new settings to become ready, as after a failed upgrade.
awk 'NF && $2 != "True" { print $1 }' <<<"$pods" | while read -r pod; do
    kubectl delete "pod/$pod" --ignore-not-found --timeout="${timeout}s"
done

awk '$2 == "True" { print $1 }' <<<"$pods" | while read -r pod; do
    wait_until_settled
    kubectl delete "pod/$pod" --timeout="${timeout}s"
done

wait_until_settled
