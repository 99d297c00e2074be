#!/bin/sh
# Replaces the outdated pods of a StatefulSet, and waits until all pods are ready. It evicts them, so the PodDisruptionBudget
# of the same name keeps a ready member running while another is not ready. It can be interrupted and run again.
set -eu

name=${1:?usage: sh rollout.sh STATEFULSET [NAMESPACE]}
namespace=${2:-$(kubectl get statefulset "$name" -o 'jsonpath={.metadata.namespace}')}
reported=

get() {
    kubectl get "$1" "$2" --namespace "$namespace" -o "jsonpath=$3"
}

report() {
    [ "$1" = "$reported" ] || echo "$1"
    reported=$1
}

# The uid keeps the request from hitting a pod that has replaced this one.
evict() {
    printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%s"},"deleteOptions":{"preconditions":{"uid":"%s"}}}' "$1" "$2" |
        kubectl create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" -f - 2>&1
}

# It tries each pod, because the budget may allow only the one that is not ready.
evict_one() {
    for pod in $1; do
        if answer=$(evict "${pod%/*}" "${pod#*/}"); then
            report "replacing ${pod%/*}"
            return
        fi
        case $answer in
            *TooManyRequests* | *NotFound* | *Conflict*) ;;
            *) echo "$answer" >&2; exit 1 ;;
        esac
    done
    report "waiting until every pod is ready"
}

budget=$(get poddisruptionbudget "$name" '{.spec.maxUnavailable} {.spec.selector.matchLabels.app}')
if [ "$budget" != "1 $name" ]; then
    echo "the PodDisruptionBudget $name must have maxUnavailable: 1, and select the label app: $name" >&2
    exit 1
fi

strategy=$(get statefulset "$name" '{.spec.updateStrategy.type}')
if [ "$strategy" != OnDelete ]; then
    echo "the StatefulSet $name has the update strategy $strategy, which can stop a member while another is down:" \
        "apply updateStrategy: { type: OnDelete, rollingUpdate: null }, and check that kubectl accepts it" >&2
    exit 1
fi

while :; do
    status=$(get statefulset "$name" \
        '{.metadata.generation},{.status.observedGeneration},{.status.updateRevision},{.spec.replicas},{.status.updatedReplicas},{.status.readyReplicas}')
    IFS=, read -r generation observed revision replicas updated ready <<END
$status
END
    if [ "$generation" = "$observed" ]; then
        if [ "${updated:-0}" = "$replicas" ] && [ "${ready:-0}" = "$replicas" ]; then
            echo "all $replicas pods are up to date and ready"
            exit 0
        fi
        outdated=$(get pods "--selector=app=$name,statefulset.kubernetes.io/pod-name,controller-revision-hash!=$revision" \
            '{range .items[*]}{.metadata.name}/{.metadata.uid} {end}')
        evict_one "$outdated"
    fi
    sleep 2
done
