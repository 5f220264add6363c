{
  "baseMib": 256,
  "shardMib": 2,
  "validatorMib": 0.25,
  "limitFactor": 3,
  "requestMibMin": 512,
  "limitMibMin": 2048
}
