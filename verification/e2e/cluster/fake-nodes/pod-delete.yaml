# In the place of kwok's own, which removes a pod at once: the cluster's controller then does not see a pod of a set go
# before the next one of its name is there, and counts it as being evicted for two minutes.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-delete
spec:
  resourceRef:
    apiGroup: v1
    kind: Pod
  selector:
    matchExpressions:
      - key: '.metadata.deletionTimestamp'
        operator: 'Exists'
  delay:
    durationMilliseconds: 1000
  next:
    delete: true
